using MailProxy.Http.Health;
using MailProxy.Operations.Audit;
using MailProxy.Proxy.History;

namespace MailProxy.Operations.Watching;

/// <summary>The parts of a running proxy in which it looks for problems.</summary>
internal sealed record WatchedNode(string Name, ProxyNode Proxy, IDirectoryProvider Directory, IRoutingSource Routing, TimeProvider Time)
{
    public required TrafficTally Traffic { get; init; }

    public MailHistory? History { get; init; }

    public AuditTrail? Audit { get; init; }

    /// <summary>It waits for nothing.</summary>
    public Func<NodeSettings> Settings { get; init; } = () => NodeSettings.None;

    /// <summary>Returns false for a node without listeners for users.</summary>
    public Func<bool> ServesUsers { get; init; } = () => true;

    /// <summary>Returns false for a node without listeners for SMTP or LMTP.</summary>
    public Func<bool> TakesMail { get; init; } = () => true;

    public required IReadOnlyList<IReadinessCheck> Checks { get; init; }

    /// <summary>Returns, for each kind of record, how many lines were dropped lately.</summary>
    public required Func<IEnumerable<(string What, long Count)>> Dropped { get; init; }

    /// <summary>Returns the settings of <see cref="Directory"/>, which a reload may change.</summary>
    public required Func<DirectoryOptions> DirectoryOptions { get; init; }
}
