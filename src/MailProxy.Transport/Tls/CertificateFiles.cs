using System.ComponentModel.DataAnnotations;

namespace MailProxy.Transport.Tls;

/// <summary>The files of a certificate and its key.</summary>
public sealed class CertificateFiles
{
    /// <summary>PEM file with the certificate first, then the intermediates to send with it.</summary>
    [Required]
    public string? Certificate { get; set; }

    /// <summary>PEM file with the private key, without a passphrase. Not set: the key is in the file of Certificate.</summary>
    public string? Key { get; set; }

    /// <summary>Returns all errors as text: the path of a setting, a colon, and what to do.</summary>
    public IEnumerable<string> Validate(string path)
    {
        if (string.IsNullOrEmpty(Certificate))
        {
            return [$"{path}:Certificate: name the PEM file that holds the certificate."];
        }

        return FaultsOf($"{path}:{nameof(Certificate)}", Certificate, $"{path}:{nameof(Key)}", Key);
    }

    /// <summary>Returns the errors in a certificate and its key. Each error begins with the setting that is wrong.</summary>
    /// <param name="certificateSetting">The path of the setting that names the certificate.</param>
    /// <param name="certificate">The path of a PEM file.</param>
    /// <param name="keySetting">The path of the setting that names the key.</param>
    /// <param name="key">The path of a PEM file; null if the key is in the file of the certificate.</param>
    public static IEnumerable<string> FaultsOf(string certificateSetting, string certificate, string keySetting, string? key)
    {
        var errors = new List<string>();
        if (PemFiles.FindProblem(() => PemFiles.LoadChain(certificate).ToList().ForEach(one => one.Dispose())) is { } problem)
        {
            errors.Add($"{certificateSetting}: {problem}");
        }

        if (key is not null && PemFiles.FindProblem(() => PemFiles.LoadKeyText(key)) is { } missing)
        {
            errors.Add($"{keySetting}: {missing}");
        }

        if (errors.Count == 0 && PemFiles.FindProblem(() => PemFiles.LoadWithKey(certificate, key ?? certificate).Dispose()) is { } mismatch)
        {
            errors.Add($"{(key is null ? certificateSetting : keySetting)}: {mismatch}");
        }

        return errors;
    }
}
