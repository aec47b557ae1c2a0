namespace MailProxy.Routing.Consul.Watch;

/// <summary>Sends the queries of a watch, and uses the answers.</summary>
internal interface IWatchSource<T>
{
    /// <summary>The name in logs and in /readyz, e.g. <c>pins</c>.</summary>
    string Name { get; }

    /// <summary>The shortest time between the starts of two queries, if answers are so large that <see cref="WatchOptions.MinInterval"/> is too short.</summary>
    TimeSpan Interval => TimeSpan.Zero;

    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    Task<ConsulAnswer<T>> ReadAsync(ConsulQuery query, CancellationToken cancellationToken);

    /// <summary>Uses an answer of Consul. The answer may have the same data as the last answer.</summary>
    ValueTask<WatchVerdict> TakeAsync(ConsulAnswer<T> answer, CancellationToken cancellationToken);

    /// <summary>Called after a query that failed, or whose answer was not believed.</summary>
    void FellBehind()
    {
        // Most sources just keep what they have.
    }
}
