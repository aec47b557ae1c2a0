using MailProxy.Operations.Status;
using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Watching;

/// <summary>Finds a store's problems in Consul's checks, and in this proxy's own connections and probes.</summary>
internal static class StoreFindings
{
    private const string Warning = " warning";

    public static IEnumerable<Finding> Of(StoreNode store, ProbeResults probes)
    {
        if (store is { State: StoreState.Offline, StateDetail: "set offline by the operator" })
        {
            return [StoreOffline.At(store.Id, "")];
        }

        var servers = store.Servers;
        var down = servers
            .Select(server => server.IsOut ? StoreDown.At(store.Id, Explain(server.Detail)) : FaultOf(server, NodeProbes.MainServiceOf(server), StoreDown))
            .OfType<Finding>().ToList();
        if (down.Count == servers.Count || store.State == StoreState.Offline)
        {
            return [down.MaxBy(finding => finding.Since) ?? StoreDown.At(store.Id, store.StateDetail)];
        }

        var partly =
            from service in store.Ports.Keys
            let kind = service == StoreService.Lmtp ? StoreDefersMail : StoreFailsLogins
            let faults = servers.Select(server => FaultOf(server, service, kind)).OfType<Finding>().ToList()
            where faults.Count > 0
            select faults.Count == servers.Count ? faults[0] : faults[0] with { Kind = ServerDown.Name };
        var warnings = servers.Where(server => !server.IsOut).SelectMany(WarningsOf);
        return [.. down.Select(finding => finding with { Kind = ServerDown.Name }), .. partly, .. warnings];

        Finding? FaultOf(StoreCandidate server, StoreService service, ProblemKind kind) =>
            server.For(service) is { } endpoint
            && (endpoint is { IsDown: true, DownSince: { } since } ? new(endpoint.Reason, since) : probes.Stores.GetValueOrDefault(endpoint)) is { } fault
                ? kind.At(store.Id, $"{service.ToString().ToLowerInvariant()} at {endpoint}: {fault.Reason}", fault.Since) : null;

        IEnumerable<Finding> WarningsOf(StoreCandidate server) =>
        [
            .. TextsOf(server.Detail).Select(text => KindOf(text).At(store.Id, text)),
            .. server.For(NodeProbes.MainServiceOf(server))?.CertificateEnd is { } end ? [StoreCertificate.At(store.Id, $"that of {server.Address} {end}")] : Array.Empty<Finding>(),
        ];
    }

    private static string Explain(string check) =>
        check.Contains("TTL expired", StringComparison.Ordinal) ? "it no longer reports to Consul, so it has died or hangs" : $"Consul says: {check}";

    // A reference store puts " | " between its troubles.
    private static string[] TextsOf(string check) => check.Length == 0 ? []
        : (check.IndexOf($"{Warning}: ", StringComparison.Ordinal) is >= 0 and var at ? check[(at + Warning.Length + 2)..] : check).Split(" | ");

    // These are the words of reference stores, also of older versions.
    private static ProblemKind KindOf(string text)
    {
        bool Says(string words) => text.Contains(words, StringComparison.Ordinal);
        return Says("disk is full") || Says("disk is nearly full") ? StoreFull
            : Says("nothing can be changed") ? StoreDefersMail
            : Says("No standby") || Says("The other node") ? StandbyBehind
            : Says(" ends in ") || Says(" expired at ") ? StoreCertificate : StoreWarns;
    }
}
