namespace MailProxy.Transport.Tls;

/// <summary>
/// Detects changed files by their content. Modification times are unreliable: they are too coarse, copies may keep the original's time, and a symbolic link has
/// a different time than its target.
/// </summary>
internal static class TlsFileDigest
{
    private const int Piece = 4096;

    // This text stands for the content of a file that cannot be read. A file that appears or disappears therefore counts as changed.
    private static readonly byte[] Unreadable = "unreadable"u8.ToArray();

    /// <summary>Returns the SHA-256 of the files' names and contents.</summary>
    public static string Of(IEnumerable<string> paths)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var path in paths)
        {
            hash.AppendData(Encoding.UTF8.GetBytes(path));
            hash.AppendData(ContentOf(path));
        }

        return Convert.ToHexString(hash.GetHashAndReset());
    }

    private static byte[] ContentOf(string path)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> piece = stackalloc byte[Piece];
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            while (file.Read(piece) is > 0 and var read)
            {
                hash.AppendData(piece[..read]);
            }

            return hash.GetHashAndReset();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return Unreadable;
        }
        finally
        {
            // The buffer may have contained private keys, so it is cleared.
            CryptographicOperations.ZeroMemory(piece);
        }
    }
}
