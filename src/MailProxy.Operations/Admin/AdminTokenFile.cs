namespace MailProxy.Operations.Admin;

internal static class AdminTokenFile
{
    // Maximum size of the file. A larger file cannot be a token, so it is not read.
    private const int MostOctets = 4096;

    /// <summary>Returns the reason why the file cannot be used; null if it can. The message never quotes the file, which may contain a secret.</summary>
    public static string? Problem(string path)
    {
        try
        {
            Load(path);
            return null;
        }
        catch (CertificateFileException exception)
        {
            return exception.Message;
        }
    }

    /// <exception cref="CertificateFileException">The file cannot be used. <see cref="FollowedFile{T}"/> then keeps the old token.</exception>
    public static AdminToken Load(string path)
    {
        try
        {
            var file = new FileInfo(path);
            if (!file.Exists)
            {
                throw new CertificateFileException($"there is no file '{path}'.");
            }

            if (file.Length > MostOctets)
            {
                throw new CertificateFileException($"'{path}' is too long for a token.");
            }

            var lines = SecretFile.Lines(path).ConvertAll(line => line.Trim());
            var problem = lines.Count > 2 ? "it has more than two lines" : lines.DefaultIfEmpty("").Select(AdminToken.Problem).FirstOrDefault(one => one is not null);
            if (problem is not null)
            {
                throw new CertificateFileException($"'{path}': {problem}.");
            }

            return AdminToken.Of(lines[0], lines is [_, var second] ? AdminToken.Of(second) : null);
        }
        catch (Exception exception) when (exception is UnauthorizedAccessException or IOException and not CertificateFileException)
        {
            throw new CertificateFileException($"'{path}' cannot be read: {exception.Message}", exception);
        }
    }
}
