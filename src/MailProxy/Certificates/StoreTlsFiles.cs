namespace MailProxy.Certificates;

/// <summary>Follows the files in <c>Stores:Tls</c>. If a changed file is invalid, the previous certificates stay in use.</summary>
internal sealed class StoreTlsFiles : IDisposable
{
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private volatile FollowedFile<StoreTlsIdentity> _files;

    /// <exception cref="CertificateFileException">A file is invalid.</exception>
    public StoreTlsFiles(StoreTlsOptions options, ILogger logger, TimeProvider time)
    {
        (_logger, _time) = (logger, time);
        _files = Follow(options);
    }

    /// <summary>Always the same object, which has the present certificates.</summary>
    public StoreTlsIdentity Identity { get; } = new(null, null);

    public string? Refusal => _files.Refusal;

    public void Reload() => _files.Reload();

    /// <summary>Follows other files.</summary>
    /// <exception cref="CertificateFileException">A file is invalid. Nothing has changed.</exception>
    public void Use(StoreTlsOptions next)
    {
        var before = _files;
        _files = Follow(next);
        before.Dispose();
    }

    public void Dispose() => _files.Dispose();

    private FollowedFile<StoreTlsIdentity> Follow(StoreTlsOptions options) =>
        new([.. new[] { options.Authorities, options.ClientCertificate, options.ClientKey }.Where(file => file.Length > 0)],
            _ => Load(options), _logger, _time);

    private StoreTlsIdentity Load(StoreTlsOptions options)
    {
        var next = CredentialFiles.Load(options);
        if (Identity.ClientCertificate is not null && FaultOf(Identity) is null && FaultOf(next) is { } fault)
        {
            throw new CertificateFileException($"The certificate in '{options.ClientCertificate}' {fault}.");
        }

        Identity.Take(next);
        return Identity;
    }

    private string? FaultOf(StoreTlsIdentity identity) =>
        identity.ClientCertificate is { } own ? CertificateFitness.FindFault(own, CertificateUse.Client, _time.GetUtcNow()) : null;
}
