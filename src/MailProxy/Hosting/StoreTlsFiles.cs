namespace MailProxy.Hosting;

/// <summary>
/// Loads the files named in <c>Stores:Tls</c> and <c>Stores:Access</c>, and reloads them when they change.
/// If a changed file is invalid, the previous certificates stay in use.
/// </summary>
internal sealed class StoreTlsFiles : IDisposable
{
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private volatile FollowedFile<StoreTlsIdentity> _files;

    /// <exception cref="CertificateFileException">A file is invalid.</exception>
    public StoreTlsFiles(StoresOptions options, ILogger logger, TimeProvider time)
    {
        (_logger, _time) = (logger, time);
        _files = Follow(options);
    }

    /// <summary>The current certificates. After a reload, this is still the same object, with new content.</summary>
    public StoreTlsIdentity Identity { get; } = new(null, null);

    public string? Refusal => _files.Refusal;

    public void Reload() => _files.Reload();

    /// <summary>Switches to the files that the new options name.</summary>
    /// <exception cref="CertificateFileException">A file is invalid. Nothing has changed.</exception>
    public void Use(StoresOptions next)
    {
        var before = _files;
        _files = Follow(next);
        before.Dispose();
    }

    public void Dispose() => _files.Dispose();

    private FollowedFile<StoreTlsIdentity> Follow(StoresOptions options)
    {
        string[] files = [options.Tls.Authorities, options.Tls.ClientCertificate, options.Tls.ClientKey, .. options.Access.Select(one => one.Authorities)];
        return new([.. files.Where(file => file.Length > 0).Distinct()], _ => Load(options), _logger, _time);
    }

    private StoreTlsIdentity Load(StoresOptions options)
    {
        var next = CredentialFiles.Load(options);
        if (Identity.ClientCertificate is not null && RefusalOf(Identity, options.Tls) is null && RefusalOf(next, options.Tls) is { } refusal)
        {
            throw refusal;
        }

        Identity.Take(next);
        return Identity;
    }

    private CertificateFileException? RefusalOf(StoreTlsIdentity identity, StoreTlsOptions options) =>
        identity.ClientCertificate is { } own ? CertificateFitness.RefusalOf(own, options.ClientCertificate, CertificateUse.Client, _time.GetUtcNow()) : null;
}
