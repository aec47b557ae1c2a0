namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Lists the problems of the feeds (the watches of Consul) for /readyz.</summary>
internal static class FeedProblems
{
    /// <summary>Lists the problems of all feeds. If Consul does not answer, the list says so only once.</summary>
    public static IEnumerable<RoutingProblem> Of(IReadOnlyList<IFeed> feeds, string address)
    {
        var silent = feeds.Select(feed => (feed.Name, feed.Status.Silence)).Where(feed => feed.Silence is not null).ToList();
        if (silent.Count > 0)
        {
            var (since, reason) = silent.MaxBy(feed => feed.Silence!.Value.Since).Silence!.Value;
            yield return new(
                RoutingProblemCode.ConsulSilent,
                $"no answer from {address} for {since.TotalSeconds:0} s: {reason} ({string.Join(", ", silent.Select(feed => feed.Name))})");
        }

        foreach (var problem in feeds.SelectMany(feed => feed.Problems))
        {
            yield return problem;
        }
    }

    public static RoutingProblem OfLoad(string name, Exception failure) => failure switch
    {
        _ when RoutingProblem.IsOutOfMemory(failure) => RoutingProblem.Of($"{name}: not loaded", failure),
        ConsulException => RoutingProblem.Other($"{name}: {failure.Message}"),
        _ => new(RoutingProblemCode.NotLoaded, $"{name}: not loaded: internal error: {failure.Message}"),
    };

    public static IEnumerable<RoutingProblem> Of(string name, WatchStatus status, RoutingProblem? doubt)
    {
        if (status.LoadFailure is { } failure)
        {
            yield return OfLoad(name, failure);
        }
        else if (status.Silence is null && status.Problem is { } problem)
        {
            yield return RoutingProblem.Other($"{name}: {problem}");
        }

        if (doubt is not null)
        {
            yield return doubt;
        }
    }
}
