namespace MailProxy.Transport.Tls;

/// <summary>Reads certificates and keys from PEM files. Every error is a <see cref="CertificateFileException"/> that says what to do.</summary>
public static class PemFiles
{
    internal const string CrlStart = "-----BEGIN X509 CRL";

    /// <summary>
    /// Returns the first certificate of a file with its private key, as a <see cref="ChainedCertificate"/>. The key must be PKCS#8, PKCS#1 or SEC1, and not
    /// encrypted.
    /// </summary>
    public static X509Certificate2 LoadWithKey(string certificatePath, string keyPath)
    {
        var certificate = Read(certificatePath);
        var key = LoadKeyText(keyPath);
        try
        {
            using var loaded = X509Certificate2.CreateFromPem(certificate, key);
            using var usable = SslStreamChain.Usable(loaded);
            return new ChainedCertificate(usable, LoadIntermediates(certificatePath));
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new CertificateFileException(ExplainMismatch(certificatePath, keyPath, key), exception);
        }
    }

    /// <summary>Reads a file that must contain an unencrypted private key.</summary>
    /// <param name="path">The path of a PEM file.</param>
    /// <param name="advice">The end of the error message for a file without a private key.</param>
    internal static string LoadKeyText(string path, string advice = "it must have a block -----BEGIN PRIVATE KEY-----.")
    {
        var text = Read(path);
        if (text.Contains("ENCRYPTED", StringComparison.Ordinal))
        {
            throw new CertificateFileException($"The key in '{path}' is encrypted; remove its passphrase (openssl pkey -in FILE -out FILE).");
        }

        return text.Contains("PRIVATE KEY-----", StringComparison.Ordinal)
            ? text
            : throw new CertificateFileException($"'{path}' holds no private key; {advice}");
    }

    /// <summary>Returns the CAs of a file. The file must have at least one certificate, and no CRL, because the caller would not apply it.</summary>
    public static X509Certificate2Collection LoadCertificates(string path)
    {
        var text = Read(path);
        return CrlProblem(text, path) is { } problem ? throw new CertificateFileException(problem) : CertificatesIn(text, path);
    }

    /// <summary>Returns all certificates of a file, and skips its other blocks. The file must have at least one certificate.</summary>
    public static X509Certificate2Collection LoadChain(string path) => CertificatesIn(Read(path), path);

    /// <summary>For a file of CAs that another library reads. Returns a sentence if the file has a CRL, and null if it has none or cannot be read.</summary>
    public static string? FindCrl(string path)
    {
        string? problem = null;
        _ = FindProblem(() => problem = CrlProblem(Read(path), path));
        return problem;
    }

    internal static X509Certificate2Collection CertificatesIn(string text, string path)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(text);
        }
        catch (CryptographicException exception)
        {
            throw new CertificateFileException($"'{path}' contains an invalid certificate: {exception.Message}", exception);
        }

        return certificates.Count > 0
            ? certificates
            : throw new CertificateFileException($"'{path}' holds no certificate; it must have a block -----BEGIN CERTIFICATE-----.");
    }

    /// <summary>Returns a sentence that says why <see cref="LoadCertificates"/> refuses a file, or null if it does not.</summary>
    public static string? FindProblem(string path) => FindProblem(() => LoadCertificates(path).ToList().ForEach(certificate => certificate.Dispose()));

    /// <summary>Returns a sentence that says why files cannot be loaded, or null if they can be loaded.</summary>
    internal static string? FindProblem(Action load)
    {
        try
        {
            load();
            return null;
        }
        catch (CertificateFileException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>Returns all certificates of a <c>fullchain.pem</c> except the first, or null if there are no others.</summary>
    public static X509Certificate2Collection? LoadIntermediates(string path)
    {
        var all = LoadChain(path);
        all[0].Dispose();
        all.RemoveAt(0);
        return all.Count == 0 ? null : all;
    }

    internal static string Read(string path)
    {
        var text = Read(path, File.ReadAllText);

        // A binary certificate or key (DER) usually begins with the octets 0x30 0x82. Read as UTF-8, they become "0" and the replacement character U+FFFD.
        return text is ['0', '\uFFFD', ..]
            ? throw new CertificateFileException(
                $"'{path}' is binary (DER or PKCS #12) and not PEM; convert it: openssl x509 -in FILE -out FILE.pem,"
                + " or openssl pkcs12 -in FILE -nodes -out FILE.pem.")
            : text;
    }

    /// <summary>Reads a file, and explains a failure in the exception.</summary>
    internal static T Read<T>(string path, Func<string, T> read)
    {
        try
        {
            return read(path);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new CertificateFileException($"There is no file '{path}'.", exception);
        }
        catch (Exception exception) when (exception is (IOException and not CertificateFileException) or UnauthorizedAccessException or ArgumentException)
        {
            throw new CertificateFileException($"'{path}' cannot be read: {exception.Message}", exception);
        }
    }

    private static string? CrlProblem(string text, string path) => text.Contains(CrlStart, StringComparison.Ordinal)
        ? $"'{path}' has a CRL, which would not be applied: only a proxy's Tls:ClientAuthorities and Admin:ClientAuthorities take CRLs."
            + " Name a file without the CRL. To shut out a revoked certificate here, replace its CA."
        : null;

    // Detects the most common mistakes: a key and a certificate from different renewals, and a chain in the wrong order.
    private static string ExplainMismatch(string certificatePath, string keyPath, string key)
    {
        var all = LoadChain(certificatePath);
        for (var i = 1; i < all.Count; i++)
        {
            try
            {
                X509Certificate2.CreateFromPem(all[i].ExportCertificatePem(), key).Dispose();
                return $"The private key in '{keyPath}' belongs to certificate {i + 1} of '{certificatePath}'; put that certificate first, before its CAs.";
            }
            catch (Exception exception) when (exception is CryptographicException or ArgumentException)
            {
                // The key does not match this certificate, so the next certificate is tried.
            }
        }

        return IsKey(RSA.Create(), key) || IsKey(ECDsa.Create(), key)
            ? $"The private key in '{keyPath}' does not belong to the certificate in '{certificatePath}'."
            : $"The private key in '{keyPath}' is damaged, or is neither an RSA nor an elliptic curve key.";
    }

    private static bool IsKey(AsymmetricAlgorithm algorithm, string pem)
    {
        using (algorithm)
        {
            try
            {
                algorithm.ImportFromPem(pem);
                return true;
            }
            catch (Exception exception) when (exception is CryptographicException or ArgumentException)
            {
                return false;
            }
        }
    }
}

/// <summary>Thrown if a certificate or key file is missing or invalid. The message is a sentence for the operator.</summary>
public sealed class CertificateFileException(string message, Exception? inner = null) : IOException(message, inner)
{
    /// <summary>The time at which the unchanged file becomes usable, because its certificate is valid from then on; null if waiting does not help.</summary>
    public DateTimeOffset? UsableFrom { get; init; }
}
