namespace MailProxy.Dev.Agent.State;

internal static class SessionWrites
{
    /// <summary>A value of <see cref="SessionInfo.Behavior"/>. It means that the keys that a session has locked are deleted when the session ends.</summary>
    public const string DeleteBehavior = "delete";

    public static ClusterState Create(ClusterState state, SessionRecord session, DateTimeOffset now)
    {
        var info = session.Info with { CreateIndex = state.NextIndex, ModifyIndex = state.NextIndex };
        var record = (session with { Info = info }).Renewed(now);
        return (state with { Sessions = state.Sessions.SetItem(info.Id, record) }).Touch(new Topic(TopicKind.Session, info.Id));
    }

    public static ClusterState Renew(ClusterState state, SessionRecord session, DateTimeOffset now) =>
        state with { Sessions = state.Sessions.SetItem(session.Info.Id, session.Renewed(now)) };

    /// <summary>Ends a session, and unlocks or deletes its keys. The keys cannot be locked again until the session's lock delay is over.</summary>
    public static ClusterState End(ClusterState state, SessionRecord session, DateTimeOffset now)
    {
        var id = session.Info.Id;
        var next = (state with { Sessions = state.Sessions.Remove(id) }).Touch(new Topic(TopicKind.Session, id));
        foreach (var held in state.Kv.Entries.Values.Where(e => e.Session == id))
        {
            next = session.Info.Behavior == DeleteBehavior ? KvWrites.Delete(next, held.Key) : KvWrites.Release(next, held, id).Next;
            if (session.LockDelay > TimeSpan.Zero)
            {
                next = next with { LockDelays = next.LockDelays.SetItem(held.Key, now + session.LockDelay) };
            }
        }

        return next;
    }
}

/// <param name="LockDelay">How long nobody can lock the session's keys after the session has ended.</param>
/// <param name="Ttl">The time within which the client must renew the session; null if the session never expires.</param>
/// <param name="Deadline">The time at which the session expires if it is not renewed: twice the TTL after the last renewal, as in Consul.</param>
internal sealed record SessionRecord(SessionInfo Info, TimeSpan LockDelay, TimeSpan? Ttl, DateTimeOffset Deadline)
{
    // Consul promises to keep a session for at least its TTL, and ends the session after twice the TTL (SessionTTLMultiplier).
    private const int TtlMultiplier = 2;

    public SessionRecord Renewed(DateTimeOffset now) => this with { Deadline = Ttl is { } ttl ? now + (TtlMultiplier * ttl) : DateTimeOffset.MaxValue };
}
