using System.Security.Cryptography;

namespace MailProxy.Operations.Admin;

/// <summary>
/// The sign-ins to this node's console that nobody has ended. A cookie counts only if it is listed here, so a lost file signs everybody out and lets nobody in.
/// The file has a line for each: the SHA-256 of the cookie. Thread-safe.
/// </summary>
public sealed class OpenSignIns
{
    // One more sign-in ends the oldest, which has usually expired long ago.
    private const int Most = 2_000;

    private readonly Lock _gate = new();
    private readonly string? _file;
    private readonly ILogger _logger;

    // The oldest first.
    private volatile string[] _digests = [];

    /// <param name="file">Null if a restart may sign everybody out.</param>
    public OpenSignIns(string? file, ILogger logger)
    {
        (_file, _logger) = (file, logger);
        try
        {
            _digests = File.Exists(file) ? File.ReadAllLines(file) : [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            logger.LogWarning("Web console: everybody must sign in again, because {File} cannot be read: {Reason}", file, exception.Message);
        }
    }

    internal bool Has(string cookie) => _digests.Contains(DigestOf(cookie));

    /// <summary>Ends one sign-in and begins another. Both may be null. The call waits for the disk.</summary>
    /// <returns>False if the ended sign-in would count again after a restart.</returns>
    internal bool Replace(string? ended, string? begun)
    {
        lock (_gate)
        {
            var digests = _digests.ToList();
            if (ended is not null)
            {
                digests.Remove(DigestOf(ended));
            }

            if (begun is not null)
            {
                digests.Add(DigestOf(begun));
            }

            if (digests.SequenceEqual(_digests))
            {
                return true;
            }

            _digests = [.. digests.TakeLast(Most)];
            return _file is null || TrySave(_file) || TryDelete(_file);
        }
    }

    private static string DigestOf(string cookie) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(cookie)));

    private bool TrySave(string file)
    {
        try
        {
            ReplacedFile.Write(file, stream => stream.Write(Encoding.ASCII.GetBytes(string.Concat(_digests.Select(digest => digest + "\n")))));
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _logger.LogWarning("Web console: a restart will sign everybody out, because {File} cannot be written: {Reason}", file, exception.Message);
            return false;
        }
    }

    // This works on a full disk, too.
    private bool TryDelete(string file)
    {
        try
        {
            if (File.Exists(file))
            {
                File.Delete(file);
                FolderSync.Flush(Path.GetDirectoryName(file)!);
            }

            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _logger.LogError("Web console: delete {File} before the next start, or ended sign-ins will count again: {Reason}", file, exception.Message);
            return false;
        }
    }
}
