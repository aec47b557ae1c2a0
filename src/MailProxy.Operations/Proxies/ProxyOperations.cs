namespace MailProxy.Operations.Proxies;

/// <summary><c>mailproxy proxies</c> and its subcommands.</summary>
internal static class ProxyOperations
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static async Task<ProxiesAnswer> ListAsync(OperationCall call, ProxiesRequest _)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Node.AskAsync, call.Stop);
        return new([.. answers.Select(answer => new ProxyAnswer(answer.Proxy, answer.Value, answer.Problem))]);
    }

    /// <summary>Takes a proxy out of service, and waits until its last session has ended. If this is interrupted, the proxy goes on draining.</summary>
    public static async Task<DrainingProxy> DrainAsync(OperationCall call, DrainProxyRequest request)
    {
        var (nodes, name) = (call.Cluster.Proxies, request.Node);
        var query = new DrainQuery(request.Deadline?.ToString(CultureInfo.InvariantCulture));
        var node = await nodes.AskOneAsync(name, ProxyRequests.Drain.With(query), call.Stop);
        using var timer = new PeriodicTimer(PollInterval, call.Cluster.Time);
        while (!request.Detach && node.State != "drained")
        {
            call.Report(new DrainingProxy(node));
            if (node.State is "serving")
            {
                throw new OperationException($"{name} serves again: another operator has ended the drain.");
            }

            try
            {
                await timer.WaitForNextTickAsync(call.Stop);
                node = await nodes.AskAsync(name, ProxyRequests.Node.AskAsync, call.Stop) is [var next]
                    ? next.Value ?? throw new OperationException($"{name}: {next.Problem}")
                    : throw new OperationException($"{name}: it is no longer listed, so it has stopped");
            }
            catch (OperationCanceledException) when (call.Stop.IsCancellationRequested)
            {
                throw new OperationException($"Interrupted. {name} goes on draining; mailproxy proxies undrain {name} ends that.");
            }
        }

        return new(node);
    }

    public static async Task<UndrainedProxy> UndrainAsync(OperationCall call, UndrainProxyRequest request) =>
        new(await call.Cluster.Proxies.AskOneAsync(request.Node, ProxyRequests.Undrain.AskAsync, call.Stop));

    /// <summary>Makes a proxy read its configuration again, as the signal SIGHUP does.</summary>
    public static async Task<ReloadedProxy> ReloadAsync(OperationCall call, ReloadProxyRequest request) =>
        new(request.Node, await call.Cluster.Proxies.AskOneAsync(request.Node, ProxyRequests.Reload.AskAsync, call.Stop));
}
