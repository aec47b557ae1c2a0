using MailProxy.Moves.Jobs;
using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Something that <c>status</c> reads beside the proxies' answers. It gives its findings, or says that they are not known.</summary>
/// <param name="name">For the operator, such as "jobs".</param>
internal sealed class StatusSource(string name, Func<OperationCall, CancellationToken, Task<IEnumerable<Finding>>> read)
{
    // A restart takes less.
    private static readonly TimeSpan LongestRestart = TimeSpan.FromSeconds(30);

    /// <summary>Those that a cluster with Consul has.</summary>
    public static IReadOnlyList<StatusSource> OfConsul { get; } =
    [
        new("stopped proxies", StoppedProxiesAsync),
        new("Consul's servers", VotersAsync),
        new("jobs", JobsAsync),
        new("free space", RoomsAsync),
        new("set-aside mail", async (call, limit) => SetAsideFindings.Of(await call.Cluster.SetAside.ReadAsync(call, limit))),
        new("doveadm backups", async (call, limit) => await BackupFindings.ReadAsync(call, limit)),
    ];

    /// <param name="limit">When it is cancelled, the findings are not known.</param>
    public async Task<IReadOnlyList<Finding>> ReadAsync(OperationCall call, CancellationToken limit)
    {
        async Task<List<Finding>> ListAsync() => [.. await read(call, limit)];

        var reading = ListAsync();
        return await FailedReads.ReasonOfAsync(reading, call.Stop) is { } reason ? [NotChecked.At("", $"{name}: {reason}")] : await reading;
    }

    public static IEnumerable<Finding> OfStopped(IEnumerable<StoppedProxy> proxies, DateTimeOffset now) => proxies
        .Where(proxy => proxy.HasFailedToStart || now - proxy.Since > LongestRestart)
        .Select(proxy => ProxyStopped.At(proxy.Node, proxy.HasFailedToStart ? "its last start has failed" : "", proxy.Since));

    private static async Task<IEnumerable<Finding>> StoppedProxiesAsync(OperationCall call, CancellationToken limit) =>
        OfStopped(await call.Cluster.Proxies.Consul!.Proxies.StoppedAsync(limit), call.Cluster.Time.GetUtcNow());

    private static async Task<IEnumerable<Finding>> VotersAsync(OperationCall call, CancellationToken limit)
    {
        // Such a Consul has other owners, and the token may not see its servers.
        if (call.Cluster.Settings.Consul.SessionNode.Length > 0)
        {
            return [];
        }

        var voters = await call.Cluster.Proxies.Consul!.VotersAsync(limit);
        var names = voters.Failed.Count == 0 ? "" : $"; no answer from {SettingsComparison.Some(voters.Failed, ", ")}";
        return voters.Alive < voters.Expected ? [ConsulVoterLost.At("", $"{voters.Alive} of {voters.Expected} are left{names}")] : [];
    }

    private static async Task<IEnumerable<Finding>> JobsAsync(OperationCall call, CancellationToken limit)
    {
        using var ledger = new JobLedger(call.Cluster.Settings.Consul, call.Cluster.Time);
        return JobFindings.Of(await ledger.ListAsync(limit), call.Cluster.Time.GetUtcNow());
    }

    private static async Task<IEnumerable<Finding>> RoomsAsync(OperationCall call, CancellationToken limit)
    {
        var stores = await call.Cluster.Proxies.Consul!.StoresAsync(limit);
        var reading = await call.Cluster.RoomsAsync([.. stores.Select(store => store.Node).OfType<StoreNode>()], limit);
        return reading.Findings();
    }
}
