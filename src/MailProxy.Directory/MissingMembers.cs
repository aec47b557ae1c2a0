namespace MailProxy.Directory;

/// <summary>
/// Logs each alias or group that has an unknown member. The same alias or group is logged at most once an hour, however much mail it gets.
/// </summary>
internal sealed partial class MissingMembers(ILogger logger, TimeProvider time)
{
    private const int MostGroups = 1000;

    private static readonly TimeSpan Pause = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, long> _told = new(StringComparer.OrdinalIgnoreCase);

    public void Tell(string group, IReadOnlyCollection<string> members)
    {
        if (members.Count == 0 || (_told.TryGetValue(group, out var last) && time.GetElapsedTime(last) < Pause))
        {
            return;
        }

        if (_told.Count >= MostGroups)
        {
            _told.Clear();
        }

        _told[group] = time.GetTimestamp();
        Left(logger, group, string.Join(", ", members));
    }

    [LoggerMessage(1, LogLevel.Warning, "{Group} has members who do not exist: {Members}; the other members get its mail")]
    private static partial void Left(ILogger logger, string group, string members);
}
