using MailProxy.Routing.Consul;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>A Consul with two nodes: a server that stays, and a client agent that can fail, leave and come back.</summary>
internal interface IContractAgent : IAsyncDisposable
{
    /// <summary>The options to connect to the server, with a token that has all rights.</summary>
    ConsulOptions Options { get; }

    /// <summary>The options to connect to the client agent.</summary>
    ConsulOptions NodeOptions { get; }

    /// <summary>Kills the client agent.</summary>
    Task FailNodeAsync();

    /// <summary>Lets the client agent leave the cluster and stop.</summary>
    Task LeaveNodeAsync();

    /// <summary>Starts the client agent again, with its registrations.</summary>
    Task ReturnNodeAsync();
}
