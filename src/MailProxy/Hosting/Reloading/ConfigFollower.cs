using System.Security.Cryptography;

namespace MailProxy.Hosting.Reloading;

/// <summary>
/// Reports a change of a configuration file, once the file has been written completely. Kubernetes changes a file by replacing a symbolic link two levels above
/// it. A file system watch would miss such a change, so this class reads the file regularly and compares its content.
/// </summary>
internal sealed class ConfigFollower : IDisposable
{
    /// <summary>Time between two checks of the file. A change is reported when two checks in a row find the same new content.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly string _path;
    private readonly Action _changed;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private string _taken;
    private string _seen;

    /// <param name="path">The configuration file, which the caller has just read.</param>
    /// <param name="changed">Called on a timer's thread after each change.</param>
    public ConfigFollower(string path, Action changed, ILogger logger, TimeProvider time)
    {
        (_path, _changed, _logger) = (path, changed, logger);
        _taken = _seen = Digest();
        _timer = time.CreateTimer(static self => ((ConfigFollower)self!).Look(), this, Interval, Interval);
    }

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        lock (_gate)
        {
            var now = Digest();
            var isSettled = now == _seen;
            _seen = now;

            // If the file is missing, somebody is probably just replacing it.
            if (!isSettled || now == _taken || now.Length == 0)
            {
                return;
            }

            _taken = now;
        }

        _changed();
    }

    private string Digest()
    {
        try
        {
            return Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(_path)));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _logger.LogDebug("The configuration {Path} cannot be read now: {Reason}", _path, exception.Message);
            return "";
        }
    }
}
