namespace MailProxy.Transport.PreLogin;

/// <summary>
/// Chooses the connection that gives its place to a newcomer when connections or descriptors run out. A few logins that are under way are not spare,
/// because at a listener that is simply busy, they would end each other and none would finish. Use it only under the budget's lock.
/// </summary>
internal static class SpareConnections
{
    // A source with this many connections more than the newcomer's must give one up.
    private const int ManyMore = 8;

    // So many of a listener's oldest connections are looked at, so that the search stays quick when none is spare.
    private const int MostSearched = 64;

    // Mail clients need less time for a login.
    private static readonly TimeSpan Lingering = TimeSpan.FromSeconds(5);

    /// <summary>Returns null if no connection is spare.</summary>
    /// <param name="newcomer">Null if the newcomer's source has no connection.</param>
    /// <param name="keepsMail">True if a message does not linger, however long it takes.</param>
    public static PreLoginCharge? Find(IEnumerable<PreLoginListener> listeners, Source? newcomer, bool keepsMail, TimeProvider time)
    {
        var many = (newcomer?.Connections.Count ?? 0) + ManyMore;
        var oldest = listeners.SelectMany(static listener => listener.Connections.Take(MostSearched));
        return oldest.Where(charge => charge.Source!.Connections.Count > many || Lingers(charge)).MinBy(static charge => (charge.Source!.Rank, charge.Number));

        bool Lingers(PreLoginCharge charge) =>
            charge.Source != newcomer && !(keepsMail && charge.HasMail) && time.GetElapsedTime(charge.Since) > Lingering;
    }
}
