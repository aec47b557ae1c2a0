namespace MailProxy.Directory.Failover;

/// <summary>
/// Servers with the same users, in their configured order. A server that failed is tested in the background, so that it is used again, and the node becomes
/// ready again, even if nobody logs in.
/// </summary>
internal sealed class ServerSet<T>(IReadOnlyList<T> servers) : IAsyncDisposable
    where T : DirectoryServer
{
    private readonly BackgroundLoop _probes = new();

    public IReadOnlyList<T> All => servers;

    /// <summary>The problems of the failing servers, or null if no server fails.</summary>
    public string? Problems => servers.Select(server => server.Trouble).OfType<string>().ToArray() is { Length: > 0 } all ? string.Join("; ", all) : null;

    /// <summary>The reason why no server can be used, or null if at least one can.</summary>
    public string? Unreadiness => servers.All(server => server.IsDown) ? Problems : null;

    /// <summary>Like <see cref="Problems"/>, but null if all servers are down, because <see cref="Unreadiness"/> reports that case.</summary>
    public string? Notice => Unreadiness is null ? Problems : null;

    /// <summary>Begins to test failed servers in the background. Call this or <see cref="StartAsync"/> once.</summary>
    public void Watch()
    {
        foreach (var server in servers)
        {
            server.Watch(_probes);
        }
    }

    /// <summary>Like <see cref="Watch"/>, and tests each server once. The tests run in parallel, because a server that is down is slow to fail.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        Watch();
        return Task.WhenAll(servers.Select(server => server.ProbeAsync(cancellationToken)));
    }

    /// <summary>Returns the servers that work, or all if none does. For requests whose servers share one time limit.</summary>
    /// <param name="first">The index of the server with which the order begins.</param>
    public List<T> Working(int first = 0)
    {
        var inTurn = servers.Skip(first).Concat(servers.Take(first));
        return inTurn.Where(server => server.Problem is null).ToList() is { Count: > 0 } working ? working : [.. inTurn];
    }

    /// <summary>
    /// Returns the servers that are not paused, or else the one whose pause ends first. For requests that give each server the whole time limit.
    /// </summary>
    public List<T> Due() => servers.Where(server => server.IsDue).ToList() is { Count: > 0 } due ? due : [servers.MinBy(server => server.ResumesAt)!];

    public ValueTask DisposeAsync() => _probes.DisposeAsync();
}
