namespace MailProxy.Transport.Tls;

/// <summary>
/// Reads the certificates in a folder. If a file becomes invalid, the certificate that was last loaded from it stays in use. The other files are not affected.
/// The folder may have thousands of files, so only changed files are loaded again.
/// </summary>
internal sealed class CertificateFolder
{
    // The file names used by certbot, Kubernetes and cert-manager, which keep each certificate in its own subfolder.
    private static readonly (string Certificate, string Key)[] Usual = [("fullchain.pem", "privkey.pem"), ("tls.crt", "tls.key")];

    private Dictionary<string, (string Digest, ServerCertificate Certificate)> _known = [];

    /// <summary>One sentence for each certificate that the last call of <see cref="Load"/> could not use.</summary>
    public IReadOnlyList<string> Problems { get; private set; } = [];

    /// <summary>The time at which the first of those certificates becomes valid; null if none will.</summary>
    public DateTimeOffset? UsableFrom { get; private set; }

    /// <summary>Returns the files of all certificates, sorted by name. Returns an empty list if the folder cannot be read.</summary>
    public static IReadOnlyList<CertificateFiles> List(string? folder)
    {
        try
        {
            // Kubernetes keeps the real files in folders whose names begin with dots.
            return folder is null ? [] : [.. Directory.GetFileSystemEntries(folder).Where(path => Path.GetFileName(path)[0] != '.')
                .Order(StringComparer.Ordinal).Select(FilesOf).OfType<CertificateFiles>()];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Returns the certificates, sorted by the names of their files.</summary>
    public IReadOnlyList<ServerCertificate> Load(string? folder, DateTimeOffset now)
    {
        var (next, problems) = (new Dictionary<string, (string Digest, ServerCertificate Certificate)>(), Closed(folder).ToList());
        UsableFrom = null;
        foreach (var files in List(folder))
        {
            var (path, digest) = (files.Certificate!, TlsFileDigest.Of([files.Certificate!, files.Key ?? files.Certificate!]));
            if (_known.TryGetValue(path, out var before))
            {
                next[path] = before;
            }

            if (before.Digest != digest
                && PemFiles.FindProblem(() => next[path] = (digest, NoWorse(ServerCertificate.Load(files), before.Certificate))) is { } problem)
            {
                problems.Add(problem);
            }
        }

        (_known, Problems) = (next, problems);
        return [.. next.Values.Select(entry => entry.Certificate)];

        ServerCertificate NoWorse(ServerCertificate loaded, ServerCertificate? old)
        {
            if (old is null || old.RefusalAt(now) is not null || loaded.RefusalAt(now) is not { } refusal)
            {
                return loaded;
            }

            UsableFrom = new[] { UsableFrom, refusal.UsableFrom }.Min();
            throw refusal;
        }
    }

    // Returns a sentence for the folder, or for each of its subfolders, that this user may not open. Certificates in there would be missing without a word.
    private static IEnumerable<string> Closed(string? folder)
    {
        string[] subfolders = [];
        return folder is null ? []
            : Problem(folder, () => subfolders = Directory.GetDirectories(folder)) is { } problem ? [problem]
            : subfolders.Where(path => Path.GetFileName(path) is not (['.', ..] or "lost+found") && FilesOf(path) is null)
                .Select(path => Problem(path, () => Directory.GetFiles(path))).OfType<string>();

        static string? Problem(string path, Func<string[]> list) => PemFiles.FindProblem(() => PemFiles.Read(path, _ => list()));
    }

    private static CertificateFiles? FilesOf(string path)
    {
        if (Directory.Exists(path))
        {
            return Usual.Where(names => File.Exists(Path.Combine(path, names.Certificate)))
                .Select(names => new CertificateFiles { Certificate = Path.Combine(path, names.Certificate), Key = Path.Combine(path, names.Key) })
                .FirstOrDefault();
        }

        return Path.GetExtension(path) is ".pem" or ".crt"
            ? new CertificateFiles { Certificate = path, Key = Array.Find([Path.ChangeExtension(path, ".key"), path + ".key"], File.Exists) }
            : null;
    }
}
