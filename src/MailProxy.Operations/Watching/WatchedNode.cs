using MailProxy.Http.Health;
using MailProxy.Proxy.History;

namespace MailProxy.Operations.Watching;

/// <summary>The parts of a running proxy in which it looks for problems.</summary>
/// <param name="Dropped">Returns, for each kind of record, how many lines were dropped lately.</param>
internal sealed record WatchedNode(
    string Name, ProxyNode Proxy, IDirectoryProvider Directory, IRoutingSource Routing, TrafficTally Traffic, MailHistory? History,
    IReadOnlyList<IReadinessCheck> Checks, Func<IEnumerable<(string What, long Count)>> Dropped, TimeProvider Time)
{
    /// <summary>Returns the settings of <see cref="Directory"/>, which a reload may change.</summary>
    public required Func<DirectoryOptions> DirectoryOptions { get; init; }
}
