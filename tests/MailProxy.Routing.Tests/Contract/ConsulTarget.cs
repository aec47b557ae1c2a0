namespace MailProxy.Routing.Tests.Contract;

/// <summary>The kinds of Consul that the contract tests run against.</summary>
public enum ConsulTarget
{
    /// <summary>The embedded agent. Always tested.</summary>
    Embedded,

    /// <summary>Agents that the tests start. Skipped if Consul is not installed.</summary>
    Started,

    /// <summary>A running Consul, if CONSUL_HTTP_ADDR is set. Only for tests that need no restart.</summary>
    Running,
}
