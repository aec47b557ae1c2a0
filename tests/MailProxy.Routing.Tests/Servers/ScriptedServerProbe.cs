using System.Collections.Concurrent;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using MailProxy.Routing.Consul.Servers;

namespace MailProxy.Routing.Tests.Servers;

/// <summary>A fake probe. It reports that a server answers, unless the test has silenced that server.</summary>
internal sealed class ScriptedServerProbe : IServerProbe
{
    private readonly ConcurrentDictionary<string, bool> _silent = new();

    public void Silence(string server) => _silent[server] = true;

    public void Revive(string server) => _silent.TryRemove(server, out _);

    public Task<string?> ProbeAsync(StoreNode store, StoreCandidate server, CancellationToken cancellationToken) =>
        Task.FromResult(_silent.ContainsKey(server.Server) ? "no answer" : null);
}
