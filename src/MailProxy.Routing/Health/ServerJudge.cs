namespace MailProxy.Routing.Health;

/// <summary>
/// Decides whether a server is dead, or fails at one of its services. A service is faulty only if the same service of another server is not. Otherwise the
/// cause is the storage, the directory or the configuration, and moving users would not help.
/// </summary>
internal sealed class ServerJudge(StoreHealthMonitor health, StoreHealthOptions options, TimeProvider time) : IServerProbe
{
    /// <summary>Quick failures must go on for this long. A restart of the server also breaks the logins of many users, but only for a moment.</summary>
    public static readonly TimeSpan Lasting = TimeSpan.FromSeconds(5);

    // The time limit for testing a server. The limit is short, because the users of a frozen server wait for the result.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1.5);

    // When the storage comes back, the servers do not recover at the same moment. So a server must still fail this long after another one has worked.
    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(2);

    // The first of these services that a server offers shows whether the server is alive.
    private static readonly StoreService[] Order =
        [StoreService.Imaps, StoreService.Imap, StoreService.Pop3s, StoreService.Pop3, StoreService.Lmtp, StoreService.Submission, StoreService.Sieve];

    public async Task<string?> ProbeAsync(StoreNode store, StoreCandidate server, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var problem = await LookAsync(store, server, Array.Find(Order, service => server.For(service) is not null), cancellationToken);

        // A storm at one service slows down the others.
        return Array.Exists(Order, service => server.For(service) is { } endpoint && health.Queues.Of(endpoint).WasBusySince(began)) ? null : problem;
    }

    public async Task<ServiceVerdict> JudgeAsync(StoreNode store, StoreCandidate server, CancellationToken cancellationToken)
    {
        var isInDoubt = false;
        foreach (var service in Order.Where(service => server.For(service) is not null))
        {
            var (endpoint, name) = (server.For(service)!, StoreHealthMonitor.NameOf(service));
            var others = store.Candidates.Where(other => other.Server != server.Server && other.For(service) is not null).ToList();
            if (RunOf(endpoint) is { FullAt: not null } run)
            {
                isInDoubt = true;
                if (IsToBlame(endpoint, [.. others.Select(other => other.For(service)!)]))
                {
                    return new(new ServiceFault(service, Greets: true), $"{name} fails for {options.SilentUsers} users in a row: {run.Reason}", true);
                }
            }

            if (endpoint is { IsDown: true, IsSilent: false } && await LookAsync(store, server, service, cancellationToken) is { } problem)
            {
                isInDoubt = true;
                if ((await Task.WhenAll(others.Select(other => LookAsync(store, other, service, cancellationToken)))).Contains(null))
                {
                    return new(new ServiceFault(service, Greets: false), $"{name}: {problem}", true);
                }
            }
        }

        return new(null, "", isInDoubt);
    }

    // A probe cannot log in. So a proxy without users at the service agrees: a standby proxy would otherwise block every move.
    public async Task<bool> AgreesAsync(StoreNode store, StoreCandidate server, ServiceFault fault, CancellationToken cancellationToken) =>
        Order.Contains(fault.Service) && server.For(fault.Service) is { } endpoint && (fault.Greets
            ? !endpoint.Work.HasServedWithin(options.SilentAfter > Lasting ? options.SilentAfter : Lasting, time)
            : await LookAsync(store, server, fault.Service, cancellationToken) is not null);

    private bool IsToBlame(EndpointHealth endpoint, List<EndpointHealth> others)
    {
        // Failures that another server had too were not this server's fault.
        foreach (var other in others.Where(other => other.Work.RecoveredAt > endpoint.Work.Run?.FirstAt))
        {
            endpoint.Work.Excuse(other.Work.RecoveredAt);
        }

        if (RunOf(endpoint) is not { FullAt: { } fullAt } run)
        {
            return false;
        }

        if (others.Exists(other => RunOf(other) is null && other.Work.ServedAt > fullAt))
        {
            endpoint.Work.OtherServed(time.GetTimestamp());
        }

        // At a quiet time no other server may have anything to do. It is then enough that only this one has failed for a while.
        var failing = time.GetElapsedTime(fullAt, run.LastAt);
        var isAlone = failing >= options.SilentAfter && others.Exists(other => !other.IsDown) && others.TrueForAll(other => RunOf(other) is null);
        return (run.IsOverdue || failing >= Lasting) && (isAlone || (run.OtherServedAt is { } at && time.GetElapsedTime(at, run.LastAt) >= Lag));
    }

    private FailureRun? RunOf(EndpointHealth endpoint) => endpoint.Work.Run is { } run && time.GetElapsedTime(run.LastAt) < options.SilentWindow ? run : null;

    private async Task<string?> LookAsync(StoreNode store, StoreCandidate server, StoreService service, CancellationToken cancellationToken) =>
        server.For(service) is { } endpoint ? (await health.LookAsync(store, service, endpoint, Limit, cancellationToken))?.Text : null;
}
