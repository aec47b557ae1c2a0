using System.Diagnostics.Metrics;
using MailProxy.Directory;
using MailProxy.Routing;
using MailProxy.Routing.Catalog;

namespace MailProxy.Nodes;

/// <summary>Metrics about the whole node. They are measured only when somebody reads them.</summary>
public sealed class NodeMetrics : IDisposable
{
    private readonly Meter _meter = new("MailProxy.Node");

    /// <summary>For a store.</summary>
    public NodeMetrics(CertificateWatch certificates)
    {
        _meter.CreateObservableGauge("mailproxy.certificate.remaining", () => SecondsOf(certificates.Remaining), "s", "Time until a certificate expires.");
        _meter.CreateObservableGauge("mailproxy.certificate.lifetime", () => SecondsOf(certificates.Lifetimes), "s", "Time for which a certificate was issued.");
    }

    /// <summary>For a proxy.</summary>
    public NodeMetrics(Func<bool> isReady, IRouter router, IUserDirectory directory, CertificateWatch certificates)
        : this(certificates)
    {
        _meter.CreateObservableGauge("mailproxy.node.ready", () => isReady() ? 1 : 0, null, "1 if the node is ready for users, else 0.");
        _meter.CreateObservableGauge("mailproxy.stores", () => CountStores(router), "{store}", "Stores by state.");
        _meter.CreateObservableGauge(
            "mailproxy.users.throttled", () => directory.HeldBack(static _ => true).Count, "{user}", "Users and addresses whose logins are delayed or refused.");
        _meter.CreateObservableGauge("mailproxy.users.held", () => router.Moves.Held, "{user}", "Users on hold, whose logins wait.");
        _meter.CreateObservableGauge("mailproxy.users.moving", () => router.Moves.Moving, "{user}", "Users who are being moved to another store.");
    }

    public void Dispose() => _meter.Dispose();

    private static IEnumerable<Measurement<double>> SecondsOf(IEnumerable<(string Name, TimeSpan Time)> certificates) =>
        certificates.Select(one => new Measurement<double>(one.Time.TotalSeconds, Tag("mailproxy.certificate", one.Name)));

    private static IEnumerable<Measurement<int>> CountStores(IRouter router) =>
        Enum.GetValues<StoreState>().Select(state => new Measurement<int>(
            router.Stores.Count(store => store.State == state), Tag("mailproxy.store.state", state.ToString().ToLowerInvariant())));

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}
