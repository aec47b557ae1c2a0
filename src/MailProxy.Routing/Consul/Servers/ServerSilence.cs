using MailProxy.Routing.Places;

namespace MailProxy.Routing.Consul.Servers;

/// <summary>
/// Finds out whether this proxy can log in to a server. As long as the proxy cannot log in, the Consul key <c>mailproxy/places/STORE/silent/SERVER/NODE</c>
/// exists. A server is tested when a login has failed there, or when another proxy reports that it cannot log in there.
/// </summary>
internal sealed class ServerSilence(
    IConsulClient consul, ConsulKeys keys, PlaceBook book, Router router, string node, IServerProbe probe, TimeProvider time, ILogger logger)
{
    // A server that refuses connections may just be restarting, so it is tested again after this pause. A server that did not answer at all gets no second
    // test, because the first test has already waited long enough.
    private static readonly TimeSpan SecondLook = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Quick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    // The servers that are being tested. The value is true if this proxy cannot log in to the server.
    private readonly ConcurrentDictionary<(string Store, string Server), bool> _looking = new();

    // The time at which each server began to answer again, after logins had failed there.
    private readonly ConcurrentDictionary<(string Store, string Server), long> _returned = new();

    /// <summary>True if this proxy cannot log in to a server.</summary>
    public bool IsSilent(string store, string server) => _looking.TryGetValue((store, server), out var isSilent) && isSilent;

    /// <summary>
    /// True if there was a moment in the last 10 s when this proxy could not log in to the server. A server that was frozen may still have old commands to
    /// finish.
    /// </summary>
    public bool WasSilent(string store, string server) =>
        IsSilent(store, server) || (_returned.TryGetValue((store, server), out var at) && time.GetElapsedTime(at) < PlaceUse.Leftover);

    /// <summary>Tests a server, if it is not being tested already. Thread-safe.</summary>
    public void Suspect(string store, string server, CancellationToken stop)
    {
        if (_looking.TryAdd((store, server), false))
        {
            _ = LookAsync(store, server, stop);
        }
    }

    /// <summary>Tests every server that some proxy has reported as unreachable. The report may come from an earlier process of this proxy.</summary>
    public void FollowOthers(CancellationToken stop)
    {
        foreach (var (store, server) in book.SilentServers)
        {
            Suspect(store, server, stop);
        }
    }

    private async Task LookAsync(string store, string server, CancellationToken stop)
    {
        try
        {
            var began = time.GetTimestamp();
            var problem = await ProblemAsync(store, server, stop);
            if (problem is not null && time.GetElapsedTime(began) < Quick)
            {
                await Task.Delay(SecondLook, time, stop);
                problem = await ProblemAsync(store, server, stop);
            }

            if (problem is null)
            {
                if (book.SilencesOf(store, server).ContainsKey(node))
                {
                    // The server works, but an earlier process of this proxy reported it as unreachable. Delete that report from Consul.
                    await WithdrawAsync(store, server, stop);
                }

                return;
            }

            logger.LogWarning("Store {Store}: this node cannot log in to {Server}: {Problem}", store, server, problem);
            _looking[(store, server)] = true;
            await SayAsync(store, server, problem, stop);
            while (problem is not null)
            {
                await Task.Delay(LookEvery, time, stop);
                problem = IsListed(store, server) ? await ProblemAsync(store, server, stop) : null;
            }

            _returned[(store, server)] = time.GetTimestamp();
            logger.LogInformation("Store {Store}: this node can log in to {Server} again", store, server);
            await WithdrawAsync(store, server, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // This proxy is stopping. Its report of an unreachable server can stay in Consul, because reports from stopped proxies are ignored.
        }
        catch (ConsulException exception)
        {
            logger.LogWarning("Store {Store}: Consul cannot be told about {Server}: {Problem}", store, server, exception.Message);
        }
        finally
        {
            _looking.TryRemove((store, server), out _);
        }
    }

    private StoreCandidate? Find(string store, string server) =>
        router.View.Stores.GetValueOrDefault(store)?.Candidates.FirstOrDefault(candidate => candidate.Server == server);

    private bool IsListed(string store, string server) => Find(store, server) is not null;

    private async Task<string?> ProblemAsync(string store, string server, CancellationToken stop) =>
        Find(store, server) is { } candidate ? await probe.ProbeAsync(router.View.Stores[store], candidate, stop) : null;

    private async Task SayAsync(string store, string server, string problem, CancellationToken stop) =>
        await consul.Kv.PutAsync(
            keys.Silence(store, server, node),
            JsonSerializer.SerializeToUtf8Bytes(new SilenceDocument(time.GetUtcNow(), PrintableText.Of(problem)), RoutingJson.Default.SilenceDocument), stop);

    // Deletes the Consul key that reports the server as unreachable. The deletion is retried until it succeeds, because the server gets no users while the key
    // exists.
    private async Task WithdrawAsync(string store, string server, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await consul.Kv.DeleteAsync(keys.Silence(store, server, node), stop);
                return;
            }
            catch (ConsulException exception)
            {
                logger.LogDebug("Store {Store}: Consul cannot be told that {Server} works: {Problem}", store, server, exception.Message);
                await Task.Delay(LookEvery, time, stop);
            }
        }
    }
}

/// <summary>The JSON value of the Consul key <c>mailproxy/places/STORE/silent/SERVER/NODE</c>, which says that a proxy cannot log in to a server.</summary>
internal sealed record SilenceDocument(DateTimeOffset Since, string Why);
