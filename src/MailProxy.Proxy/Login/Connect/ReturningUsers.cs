namespace MailProxy.Proxy.Login.Connect;

/// <summary>Limits the login rate at a store that has just come back up, or at a server that takes over another server's users.</summary>
internal sealed class ReturningUsers(StoreHealthMonitor health, StoreHealthOptions options)
{
    /// <summary>Waits until the user may log in, but not longer than <see cref="StoreHealthOptions.ReturnWait"/>.</summary>
    public async ValueTask<ReturnTurn> EnterAsync(StoreNode node, IStoreClient client, SessionDeadline deadline)
    {
        using var limit = deadline.Within(options.ReturnWait);
        try
        {
            var turn = await health.EnterAsync(node, deadline.Token);
            await client.ReturnHomeAsync();
            return turn;
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            await client.ReturnHomeAsync();
            return ReturnTurn.Refused;
        }
    }

    /// <summary>The failure of a login that waited too long, or that came when too many other logins were waiting.</summary>
    public FailureReport Refusal(StoreNode node) => new(
        ProxyFailure.StoreUnreachable,
        $"{(node.Server is null ? "it has just come back and lets its users in" : "it has just taken over users and lets them in")} gradually: this login got no permit within {options.ReturnWait.TotalSeconds:0.#} s, or {options.ReturnWaiting} logins wait already",
        null)
    { Store = node.Id };
}
