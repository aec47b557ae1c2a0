namespace MailProxy.Moves.Bulk;

/// <summary>
/// Spreads users over stores by weight. The largest mailboxes are placed first. Each goes to the store that has the least mail relative to its weight.
/// </summary>
internal static class TargetSpread
{
    // Each user counts as if they had 10 MB more mail, because even a user without mail has sessions and will get mail.
    private const long OctetsOfUser = 10_000_000;

    /// <param name="weights">The weight of each store. At least one weight is above 0.</param>
    public static IReadOnlyDictionary<string, string> Spread(IEnumerable<(string User, long Octets)> users, IReadOnlyDictionary<string, int> weights)
    {
        var loads = weights.Where(weight => weight.Value > 0).OrderBy(weight => weight.Key, StringComparer.Ordinal)
            .ToDictionary(weight => weight.Key, _ => 0.0, StringComparer.Ordinal);
        var homes = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (user, octets) in users.OrderByDescending(user => user.Octets).ThenBy(user => user.User, StringComparer.Ordinal))
        {
            var least = loads.MinBy(load => (load.Value + octets + OctetsOfUser) / weights[load.Key]).Key;
            loads[least] += octets + OctetsOfUser;
            homes[user] = least;
        }

        return homes;
    }
}
