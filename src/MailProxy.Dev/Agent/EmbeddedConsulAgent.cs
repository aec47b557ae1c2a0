using System.Net;
using MailProxy.Dev.Agent.Checks;
using MailProxy.Dev.Agent.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MailProxy.Dev.Agent;

/// <summary>Serves the part of Consul's HTTP API that MailProxy uses, for <c>mailproxy dev</c> and for tests. The agent is a cluster of one node.</summary>
public sealed class EmbeddedConsulAgent : IAsyncDisposable
{
    // When the agent stops, slow clients have 2 seconds to read their last answers.
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(2);

    // Consul allows 200 connections from each client address. That would be too few here, because all clients have the same address.
    private const int MaxConnections = 1000;

    // Twice a second, the agent looks for TTL checks and sessions that have expired, and for services that have been critical for too long.
    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(500);

    // Consul's id of the check that shows whether a node is alive.
    private const string NodeHealthId = "serfHealth";

    private readonly WebApplication _web;
    private readonly AgentState _state;
    private readonly CheckLoops _loops;
    private readonly ITimer _sweep;
    private readonly KvFile? _file;
    private ServiceTable? _registered;
    private int _disposed;

    private EmbeddedConsulAgent(WebApplication web, AgentState state, CheckLoops loops, KvFile? file, TimeProvider time)
    {
        _web = web;
        _state = state;
        _loops = loops;
        _file = file;
        _sweep = time.CreateTimer(_ => Sweep(time), null, SweepInterval, SweepInterval);
        var bound = web.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
        Endpoint = IPEndPoint.Parse(new Uri(bound).Authority);
    }

    /// <summary>The address and port at which the agent listens. If port 0 was configured, this is the port that the system chose.</summary>
    public IPEndPoint Endpoint { get; }

    public string Address => $"http://{Endpoint}";

    /// <summary>Answers requests, also those that come without a socket.</summary>
    internal AgentDispatcher Requests { get; private init; } = null!;

    /// <summary>For tests that save the keys and put them back.</summary>
    internal AgentState State => _state;

    /// <exception cref="IOException">The port is in use (with an inner AddressInUseException), or the data file cannot be read.</exception>
    public static async Task<EmbeddedConsulAgent> StartAsync(
        EmbeddedAgentOptions options, ILogger logger, TimeProvider time, CancellationToken cancellationToken)
    {
        var file = options.DataFile is null ? null : new KvFile(options.DataFile);
        var initial = file?.Load() ?? new ClusterState();
        initial = initial with { Catalog = initial.Catalog with { Checks = NodeHealth(options.NodeName).Checks, LastIndex = initial.Index } };
        var state = new AgentState(initial, file, time, Random.Shared);
        var loops = new CheckLoops(state, new CheckProbe(time), time, logger);
        var dispatcher = Dispatcher(options, state, loops, time, logger);
        var web = Build(options, dispatcher);
        try
        {
            await web.StartAsync(cancellationToken);
        }
        catch
        {
            await loops.DisposeAsync();
            await web.DisposeAsync();
            file?.Dispose();
            throw;
        }

        var agent = new EmbeddedConsulAgent(web, state, loops, file, time) { Requests = dispatcher };
        logger.LogInformation(
            "The embedded Consul agent listens on {Address}; {Keys} keys, kept in {File}", agent.Address, initial.Kv.Entries.Count, options.DataFile ?? "memory only");
        return agent;
    }

    /// <summary>Answers all waiting queries immediately, as a stopping Consul does, then closes the listener.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        _state.Stop();
        await _sweep.DisposeAsync();
        using (var limit = new CancellationTokenSource(StopLimit))
        {
            await _web.StopAsync(limit.Token);
        }

        await _loops.DisposeAsync();
        await _web.DisposeAsync();
        _file?.Dispose();
    }

    /// <summary>Simulates a crash of the node's agent: the node's health becomes critical, but its services stay registered.</summary>
    internal void FailNode() => _state.Change(s => (ServiceWrites.SetCheck(s, NodeCheck(s, HealthStatus.Critical)), true));

    /// <summary>Simulates a clean stop of the node's agent: its services are no longer registered.</summary>
    internal void LeaveNode()
    {
        _registered = _state.Current.Catalog;
        _state.Change(s => (s.Catalog.Services.Keys.Aggregate(s, ServiceWrites.Deregister), true));
    }

    /// <summary>Simulates a new start of the node's agent, with the services that it had before.</summary>
    internal void ReturnNode() => _state.Change(s =>
    {
        var next = ServiceWrites.SetCheck(s, NodeCheck(s, HealthStatus.Passing));
        foreach (var service in _registered?.Services.Values ?? [])
        {
            next = ServiceWrites.Register(next, service, [.. _registered!.Checks.Values.Where(c => c.Check.ServiceId == service.Id)], replaceChecks: false);
        }

        _registered = null;
        return (next, true);
    });

    private static CheckRecord NodeCheck(ClusterState state, string status)
    {
        var check = state.Catalog.Checks[NodeHealthId];
        return check with { Check = check.Check with { Status = status } };
    }

    private static WebApplication Build(EmbeddedAgentOptions options, AgentDispatcher dispatcher)
    {
        // The empty builder reads no environment variables, files or arguments.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = MaxConnections;

            // Kestrel's limit is twice the agent's limit. So a body that is a little too large reaches the endpoint, which refuses it with Consul's error
            // message.
            kestrel.Limits.MaxRequestBodySize = 2 * AgentRequest.MaxBody;
            kestrel.Listen(options.Address, options.Port);
        });
        var web = builder.Build();
        web.Run(dispatcher.ServeAsync);
        return web;
    }

    private static AgentDispatcher Dispatcher(EmbeddedAgentOptions options, AgentState state, CheckLoops loops, TimeProvider time, ILogger logger)
    {
        var acl = new AclTable(options.ManagementToken);
        return new AgentDispatcher(Endpoints(options, acl, state, loops, time), acl, options.Datacenter, logger);
    }

    private static IReadOnlyList<IAgentEndpoint> Endpoints(EmbeddedAgentOptions options, AclTable acl, AgentState state, CheckLoops loops, TimeProvider time)
    {
        var node = new NodeInfo
        {
            Id = Guid.NewGuid().ToString(),
            Node = options.NodeName,
            Address = options.Address.ToString(),
            Datacenter = options.Datacenter,
            CreateIndex = 1,
            ModifyIndex = 1,
        };
        return
        [
            new KvHandler(state, options.RefusesSpecialKeys, time),
            new TxnHandler(state, time),
            new SessionHandler(state, options.NodeName, time),
            new HealthHandler(state, node),
            new AgentServiceHandler(state, loops, options.NodeName, time),
            new AgentCheckHandler(state, loops, options.NodeName, time),

            // A request goes to the first handler with a matching path. Therefore the handler for /v1/agent/ comes after those for /v1/agent/service/ and
            // /v1/agent/check/.
            new AgentListHandler(state),
            new CatalogHandler(state, node),
            new AclHandler(acl),
            new StatusHandler(),
        ];
    }

    private static ServiceTable NodeHealth(string node)
    {
        var check = new HealthCheck
        {
            Node = node,
            CheckId = NodeHealthId,
            Name = "Serf Health Status",
            Status = HealthStatus.Passing,
            Output = "Agent alive and reachable",
            CreateIndex = 1,
            ModifyIndex = 1,
        };
        var table = ServiceTable.Empty;
        return table with { Checks = table.Checks.Add(check.CheckId, new CheckRecord(check, new CheckDefinition(), null, null)), LastIndex = 1 };
    }

    private void Sweep(TimeProvider time)
    {
        var gone = _state.Change(s =>
        {
            var next = DeadlineSweep.Apply(s, time.GetUtcNow());
            return (next, next.Catalog.Services.Count != s.Catalog.Services.Count);
        });
        if (gone)
        {
            _loops.Reconcile();
        }
    }
}
