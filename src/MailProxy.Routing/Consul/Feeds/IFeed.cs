namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Watches one part of the routes in Consul, and keeps this part up to date.</summary>
internal interface IFeed
{
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>The feed's name in logs, e.g. <c>pins</c>.</summary>
    string Name { get; }

    WatchStatus Status { get; }

    ViewParts Part { get; }

    /// <summary>
    /// Takes the routes that were saved before the restart. Consul's first answer is compared with these routes. Call this before <see cref="RunAsync"/>.
    /// </summary>
    void Seed(RoutingSnapshot saved);

    /// <summary>Fills in this feed's part of the routes from the values saved on disk. Call this for routes that do not have this part yet.</summary>
    RoutingView FillIn(RoutingView view);

    /// <summary>Adds the current values to the routes that are saved on disk. Thread-safe.</summary>
    void Save(RoutingSnapshot saved);

    /// <summary>
    /// Lists the feed's problems for /readyz. This list does not mention an outage of Consul, which <see cref="FeedProblems.Of(IReadOnlyList{IFeed}, string)"/>
    /// reports once for all feeds.
    /// </summary>
    IEnumerable<string> Problems { get; }
}
