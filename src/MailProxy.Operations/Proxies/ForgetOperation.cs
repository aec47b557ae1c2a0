namespace MailProxy.Operations.Proxies;

/// <summary>
/// <c>mailproxy proxies forget</c>: tells the cluster that a proxy is switched off for good. Commands, moves of users,
/// pins and changes of a store's servers then do not wait for it.
/// </summary>
internal static class ForgetOperation
{
    public static async Task<ForgottenProxy> ForgetAsync(OperationCall call, ForgetProxyRequest request)
    {
        var node = request.Node;
        var consul = call.Cluster.Proxies.Consul ?? throw new OperationException("Routing:Mode is static: there is nothing to forget.");
        var listed = await consul.Proxies.ListAsync(call.Stop);
        var registered = await consul.Proxies.RegisteredAsync(call.Stop);
        var members = await consul.Servers.MembersAsync(call.Stop);
        var copies = await consul.Servers.CopiesAsync(call.Stop);
        var stopped = (await consul.Proxies.StoppedAsync(call.Stop)).Select(proxy => proxy.Node).ToList();
        var known = new SortedSet<string>(
            [.. listed.Select(proxy => proxy.Node), .. stopped, .. registered.Keys, .. members.Keys, .. copies.Keys], StringComparer.Ordinal);
        if (!known.Contains(node))
        {
            throw new OperationException(known.Count == 0
                ? "No proxy is known."
                : $"No proxy '{node}' is known. These are: {string.Join(", ", known)}.");
        }

        var listing = listed.FirstOrDefault(proxy => proxy.Node == node);
        await RequireOffAsync(call, node, listing, isPassing: registered.GetValueOrDefault(node));
        if (members.ContainsKey(node))
        {
            await consul.Servers.ForgetAsync(node, call.Stop);
        }

        var hadCopy = copies.ContainsKey(node) && await TryForgetCopyAsync(call, consul.Servers, node, mayFail: members.ContainsKey(node));
        if (listing is not null || registered.ContainsKey(node) || stopped.Contains(node))
        {
            await LeaveRosterAsync(call, consul, node);
        }

        return new(node, Forgotten: true) { HadCopy = hadCopy };
    }

    private static async Task RequireOffAsync(OperationCall call, string node, ProxyListing? listing, bool isPassing)
    {
        const string Advice = "Forget it only when it is switched off: it may still serve users.";

        // An agent cannot update a check whose token has ended, so it may pass for ever. The admin API is the better witness.
        if (listing is { HasLostConsul: false } || (isPassing && listing?.Admin is null))
        {
            throw new OperationException($"{node} is running, or stopped running less than 30 s ago. {Advice}");
        }

        // Another proxy may have taken the address over.
        if (listing is not null && await call.Cluster.Proxies.AskEachAsync([listing], ProxyRequests.Cluster.AskAsync, call.Stop) is [{ Value: { } answer }]
            && answer.Node == node)
        {
            throw new OperationException($"{node} has lost Consul, but its admin API answers. {Advice}");
        }
    }

    // A token from before these keys existed must still be able to end the wait of a store's servers.
    private static async Task<bool> TryForgetCopyAsync(OperationCall call, ServerAdmin servers, string node, bool mayFail)
    {
        try
        {
            await servers.ForgetCopyAsync(node, call.Stop);
            return true;
        }
        catch (ConsulException refusal) when (mayFail && refusal.Fault == ConsulFault.Denied)
        {
            await call.Notes.WriteLineAsync($"Pins still wait for {node}: {refusal.Message}");
            return false;
        }
    }

    // An operator's policy from before these keys existed lacks them, but every proxy's token may write them.
    private static async Task LeaveRosterAsync(OperationCall call, ClusterAdmin consul, string node)
    {
        try
        {
            await consul.Proxies.ForgetAsync(node, call.Stop);
        }
        catch (ConsulException refusal) when (refusal.Fault == ConsulFault.Denied && call.Cluster.Settings.HasOperatorToken)
        {
            using var own = new ClusterAdmin(call.Cluster.Settings.OwnConsul, call.Cluster.Time);
            await own.Proxies.ForgetAsync(node, call.Stop);
        }
    }
}
