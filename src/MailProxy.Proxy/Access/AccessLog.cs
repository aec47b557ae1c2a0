using System.Security.Cryptography;

namespace MailProxy.Proxy.Access;

/// <summary>
/// Writes one JSON line for each session. Sessions never wait for the output (a file, journald or syslog). If the output is too slow, lines are dropped, and a
/// later line tells how many.
/// </summary>
public sealed class AccessLog : IDisposable
{
    /// <summary>
    /// The maximum number of session records in the queue. A full queue takes about 10 MB. The writer thread can hold the same number of records outside the
    /// queue.
    /// </summary>
    internal const int MostWaiting = 20_000;

    private const string TooSlow = "the target was too slow";

    // Lines are collected for this time and written as a batch, because opening the file costs more than writing a line.
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(100);

    private readonly DroppingQueue<(SessionRecord Session, DateTimeOffset At)> _queue;
    private readonly TimeProvider _time;

    internal AccessLog(IAccessTarget target, SessionJson json, TimeProvider time) =>
        (_queue, _time) = (new("access log", new Lines(target, json, time), MostWaiting, MostWaiting, Gathering), time);

    /// <summary>A problem for <c>/readyz?verbose</c>, or null if there is none.</summary>
    public string? Notice => _queue.Trouble switch
    {
        (0, null) => null,
        (0, var problem) => $"access log: {problem}",
        var (dropped, problem) => $"access log: {dropped} lines were dropped: {problem ?? TooSlow}",
    };

    /// <summary>The number of lines dropped in the latest trouble, if it ended less than 15 minutes ago.</summary>
    public long DroppedLately => _queue.DroppedLately;

    private FollowedFile<byte[]>? NameKey { get; init; }

    /// <summary>Returns null if there is no access log.</summary>
    public static AccessLog? Create(AccessLogOptions options, string node, ILogger logger, TimeProvider time)
    {
        if (options.Target.Length == 0)
        {
            return null;
        }

        var key = options.NameKeyFile.Length == 0 ? null : new FollowedFile<byte[]>(options.NameKeyFile, KeyFile.Load, logger, time);
        var hash = key is null ? null : new UserNameHash(() => key.Current);
        return new AccessLog(TargetOf(options, node), new SessionJson(node, hash), time) { NameKey = key };
    }

    /// <summary>Returns a log that formats its lines and then discards them, for the warm-up.</summary>
    public static AccessLog Discarding(string node, TimeProvider time) => new(new NoTarget(), new SessionJson(node, hash: null), time);

    public void Add(SessionRecord session) => _queue.TryAdd((session, _time.GetUtcNow()));

    /// <summary>Waits until all lines are written, but not longer than two seconds.</summary>
    public void Dispose()
    {
        _queue.Dispose();
        NameKey?.Dispose();
    }

    private static IAccessTarget TargetOf(AccessLogOptions options, string node) => options switch
    {
        { Target: "journald" } => DatagramTarget.Journal(),
        { Target: "syslog" } => DatagramTarget.Syslog(),
        { SyslogServer: { } server } => DatagramTarget.Syslog(server.Host, server.Port, node),
        _ => new FileTarget(options.Target),
    };

    private sealed class NoTarget : IAccessTarget
    {
        public string? Write(AccessBatch batch)
        {
            batch.Remove(batch.Count);
            return null;
        }
    }

    private sealed class Lines(IAccessTarget target, SessionJson json, TimeProvider time) : ILineOutput<(SessionRecord Session, DateTimeOffset At)>
    {
        private readonly AccessBatch _batch = new();

        public void Add((SessionRecord Session, DateTimeOffset At) line) => json.Write(_batch, line.Session, line.At);

        public void AddGap(long count, string? problem) =>
            json.Write(_batch, string.Create(CultureInfo.InvariantCulture, $"{count} lines are missing here: {problem ?? TooSlow}"), time.GetUtcNow());

        public string? Flush() => _batch.Count == 0 ? null : target.Write(_batch);
    }
}

/// <summary>Replaces users' names by a keyed hash. Without the key, nobody can identify a user by hashing guessed names.</summary>
internal sealed class UserNameHash(Func<byte[]> key)
{
    // The hash has 64 bits. Among a hundred million users, the probability of any collision is 1 in 3,700.
    private const int Octets = 8;

    public string Of(string name) => Convert.ToHexStringLower(HMACSHA256.HashData(key(), Encoding.UTF8.GetBytes(name)).AsSpan(0, Octets));
}
