namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Keeps stores in use for an hour after Consul has stopped listing them. Consul may stop listing a store because the store's agent is restarting, or because
/// Consul has lost its data. Keeping the stores does no harm: if a store is really dead, connections to it fail, and the proxy notices that.
/// </summary>
internal sealed class VanishedStores(string service, TimeProvider time, ILogger logger)
{
    /// <summary>The time for which a missing store stays in use. An hour is enough for an operator to register stores again by hand, even at night.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromHours(1);

    private volatile IReadOnlyDictionary<string, long> _since = new Dictionary<string, long>();

    /// <summary>The ids of the stores that stay in use although Consul does not list them.</summary>
    public IEnumerable<string> Ids => _since.Keys;

    /// <summary>True if a store has been missing for an hour. The caller must then call <see cref="Join"/> to drop the store.</summary>
    public bool IsDue => _since.Values.Any(IsOver);

    /// <summary>Returns the stores in Consul's answer, plus the stores that have been missing for less than an hour.</summary>
    /// <param name="before">The stores that were in use before this answer.</param>
    public IReadOnlyList<ServiceHealth> Join(IReadOnlyList<ServiceHealth> answer, IReadOnlyList<ServiceHealth> before)
    {
        var listed = answer.Select(instance => instance.Service.Id).ToHashSet(StringComparer.Ordinal);
        var next = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var id in before.Select(instance => instance.Service.Id).Distinct(StringComparer.Ordinal).Where(id => !listed.Contains(id)))
        {
            if (!_since.TryGetValue(id, out var began))
            {
                began = time.GetTimestamp();
                logger.LogWarning(
                    "Consul no longer lists {Service} {Store}; it stays in use for {Minutes} min while it works", service,
                    PrintableText.Of(id), KeptFor.TotalMinutes);
            }

            if (IsOver(began))
            {
                logger.LogWarning(
                    "Consul has not listed {Service} {Store} for {Minutes} min: it is no longer used", service, PrintableText.Of(id), KeptFor.TotalMinutes);
            }
            else
            {
                next[id] = began;
            }
        }

        _since = next;
        return next.Count == 0 ? answer : [.. answer, .. before.Where(instance => next.ContainsKey(instance.Service.Id))];
    }

    private bool IsOver(long began) => time.GetElapsedTime(began) >= KeptFor;
}
