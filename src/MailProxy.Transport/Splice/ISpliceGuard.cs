namespace MailProxy.Transport.Splice;

/// <summary>
/// A follower that also decides what passes. It may keep the octets that <see cref="ISpliceFollower.Follow"/> does not
/// pass on, and may have octets for either peer after each call.
/// </summary>
public interface ISpliceGuard : ISpliceFollower
{
    /// <summary>True if the client must not be read for now, and if its end must not be passed on yet.</summary>
    bool IsHolding { get; }

    /// <summary>True if the splice must end, as with <see cref="ISplice.StopAtBoundary"/>.</summary>
    bool HasGivenUp { get; }

    bool HasOutput(bool isToStore);

    /// <summary>Moves octets that are ready for a peer into <paramref name="target"/>, and returns their number.</summary>
    int Take(bool isToStore, Span<byte> target);

    /// <summary>Called, perhaps more than once, when the guard will see no further octets of the store.</summary>
    void StoreEnded();
}
