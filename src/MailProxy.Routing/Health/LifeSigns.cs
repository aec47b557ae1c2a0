namespace MailProxy.Routing.Health;

/// <summary>
/// Finds out whether a server is alive although one of its services does not greet. The machine of a frozen server still
/// accepts connections and keeps them open, so only an answer counts: at another service, or in an open session.
/// </summary>
internal sealed class LifeSigns(StoreHealthMonitor health, StoreHealthOptions options, TimeProvider time)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LastResortAfter = TimeSpan.FromMilliseconds(750);

    // The proof costs a session, so it is not asked for more often.
    private static readonly TimeSpan ProofLasts = TimeSpan.FromMinutes(1);

    /// <summary>Returns true at the first sign, and false when none can come any more. Does not throw when cancelled.</summary>
    /// <param name="mayEndSession">True if the server's sessions will all be ended unless there is a sign.</param>
    public async Task<bool> FindAsync(
        StoreNode store, StoreCandidate server, StoreService silent, bool mayEndSession, CancellationToken limit)
    {
        var others = ServerJudge.ServicesOf(server)
            .Where(service => ServiceLoad.PlainOf(service) != ServiceLoad.PlainOf(silent)).ToList();
        var hasNoOtherWay = others.TrueForAll(service => IsCrowded(server, service));

        // Sessions can use up what all services share, such as descriptors.
        var isLastResort = mayEndSession && (hasNoOtherWay || IsCrowded(server, silent));
        var load = server.For(silent)!.Load;
        var isProven = load.ClosedOnRequestAt is { } at && time.GetElapsedTime(at) < ProofLasts;
        if (isProven && IsCrowded(server, silent) && (load.IsFull || (mayEndSession && hasNoOtherWay)))
        {
            return true;
        }

        using var needless = CancellationTokenSource.CreateLinkedTokenSource(limit);
        var greetings = others.ConvertAll(service => GreetsAsync(store, server, service, needless.Token));
        var isAlive = await WatchAsync(server, load, greetings, isLastResort, limit);
        await needless.CancelAsync();
        await Task.WhenAll(greetings);
        return isAlive;
    }

    private async Task<bool> WatchAsync(
        StoreCandidate server, EndpointLoad load, List<Task<bool>> greetings, bool mayEndSession, CancellationToken limit)
    {
        var began = time.GetTimestamp();
        var sessions = ServiceLoad.OwnAt(server).Sessions > 0 ? health.Sessions : null;
        var hasAnswered = sessions?.WatchAnswers(server);
        var areLost = sessions?.WatchLoss(server);
        Func<bool>? hasClosed = null;
        while (true)
        {
            if (hasClosed?.Invoke() == true)
            {
                load.ClosedOnRequestAt = time.GetTimestamp();
                return true;
            }

            var ended = await Task.WhenAll(greetings.Where(greeting => greeting.IsCompleted));
            var hasWorked = server.Endpoints.Any(endpoint => endpoint.WorkedAt > began);
            if (ended.Contains(true) || hasWorked || hasAnswered?.Invoke() == true)
            {
                return true;
            }

            // The sessions of a killed server end at once, and its users must not wait for the time limit.
            var hasLostSessions = hasClosed is null && (areLost is null || areLost());
            if (limit.IsCancellationRequested || (ended.Length == greetings.Count && hasLostSessions))
            {
                return false;
            }

            // With only idle sessions and no service that greets, a full server looks just like a frozen one.
            if (mayEndSession && time.GetElapsedTime(began) >= LastResortAfter)
            {
                mayEndSession = false;
                hasClosed = sessions?.EndOne(server);
            }

            await Task.Delay(LookEvery, time, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private bool IsCrowded(StoreCandidate server, StoreService service) =>
        ServiceLoad.At(server, service).Connections >= options.FullFrom;

    private async Task<bool> GreetsAsync(StoreNode store, StoreCandidate server, StoreService service, CancellationToken limit)
    {
        try
        {
            return await health.WorksAsync(store, service, server.For(service)!, limit);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
