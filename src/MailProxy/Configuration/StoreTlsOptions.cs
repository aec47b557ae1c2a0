namespace MailProxy.Configuration;

public sealed class StoreTlsOptions
{
    /// <summary>PEM file with the CAs that sign the stores' certificates. Empty: the system's CAs.</summary>
    public string Authorities { get; set; } = "";

    /// <summary>
    /// PEM file with the proxy's client certificate. Needed if the proxy logs in at stores by the method external (Stores:Login). Empty: none.
    /// </summary>
    public string ClientCertificate { get; set; } = "";

    /// <summary>PEM file with the private key of ClientCertificate.</summary>
    public string ClientKey { get; set; } = "";

    public IEnumerable<string> Validate(string path)
    {
        if (Authorities.Length > 0 && PemFiles.FindProblem(Authorities) is { } problem)
        {
            yield return $"{path}:{nameof(Authorities)}: {problem}";
        }

        if (ClientCertificate.Length > 0 != ClientKey.Length > 0)
        {
            yield return $"{path}:ClientKey: a client certificate needs both ClientCertificate and ClientKey.";
        }
        else if (ClientCertificate.Length > 0)
        {
            foreach (var error in CertificateFiles.FaultsOf($"{path}:{nameof(ClientCertificate)}", ClientCertificate, $"{path}:{nameof(ClientKey)}", ClientKey))
            {
                yield return error;
            }
        }
    }
}
