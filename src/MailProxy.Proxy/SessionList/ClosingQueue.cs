namespace MailProxy.Proxy.SessionList;

/// <summary>
/// The sessions that a stopping node must still end. The node ends them in many small steps, which all use the same list. With many sessions, a new list for
/// each step would produce megabytes of garbage per second. Once every session in the list has been asked to end, the node makes a new list. The new list holds
/// the sessions that have begun in the meantime.
/// </summary>
public sealed class ClosingQueue
{
    private readonly LiveSessions _sessions;
    private List<SessionEntry> _left = [];

    internal ClosingQueue(LiveSessions sessions) => _sessions = sessions;

    /// <summary>
    /// Asks some more sessions to end, because the node is shutting down. Returns the number of remaining sessions, which may include sessions that have ended
    /// by themselves.
    /// </summary>
    /// <param name="count">How many sessions are asked to end. With 0, the method only counts the remaining sessions.</param>
    public int EndSome(int count, string reason)
    {
        while (true)
        {
            count -= EndFromList(count, reason);
            if (_left.Count > 0)
            {
                return _left.Count;
            }

            // The new list contains only sessions that were not asked yet, so this loop ends.
            _left = _sessions.Entries(null).FindAll(entry => !entry.IsEnding);
            if (_left.Count == 0 || count <= 0)
            {
                return _left.Count;
            }
        }
    }

    // Returns the number of sessions that were asked to end.
    private int EndFromList(int count, string reason)
    {
        var asked = 0;
        while (asked < count && _left.Count > 0)
        {
            var entry = _left[^1];
            _left.RemoveAt(_left.Count - 1);
            if (!entry.IsEnding)
            {
                entry.End(ProxyFailure.Draining, DeadlineCause.NodeStops, reason);
                asked++;
            }
        }

        return asked;
    }
}
