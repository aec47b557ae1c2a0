namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Watches one part of the routes in Consul, and keeps this part up to date.</summary>
internal interface IFeed
{
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>The feed's name in logs, e.g. <c>pins</c>.</summary>
    string Name { get; }

    WatchStatus Status { get; }

    ViewParts Part { get; }

    /// <summary>True while Consul is sending so much that it takes long.</summary>
    bool IsLoading => false;

    /// <summary>
    /// Takes the routes that were saved before the restart. Consul's first answer is compared with these routes. Call this before <see cref="RunAsync"/>.
    /// </summary>
    /// <exception cref="InvalidDataException">This feed's part is missing or damaged.</exception>
    void Seed(RoutingSnapshot saved);

    /// <summary>Uses what the same feed of a proxy reads, while that is current. Call this before <see cref="RunAsync"/>.</summary>
    void Borrow(IFeed lender)
    {
        // Only a folder is worth it. To ask whether the slots or the catalog have changed is to read them.
    }

    /// <summary>Adds this feed's part to the given routes, from the values saved on disk. Call this only if the routes do not have that part yet.</summary>
    RoutingView FillIn(RoutingView view);

    /// <summary>Adds this feed's current values to a snapshot of the routes, which will be saved on disk. Thread-safe.</summary>
    void Save(RoutingSnapshot saved);

    /// <summary>Asks Consul, and lists the keys that are in use although Consul lacks them. Thread-safe.</summary>
    Task<IEnumerable<LostKey>> FindLostAsync(CancellationToken cancellationToken) => Task.FromResult<IEnumerable<LostKey>>([]);

    /// <summary>
    /// Lists the feed's problems for /readyz. This list does not mention an outage of Consul, which <see cref="FeedProblems.Of(IReadOnlyList{IFeed}, string)"/>
    /// reports once for all feeds.
    /// </summary>
    IEnumerable<RoutingProblem> Problems { get; }
}
