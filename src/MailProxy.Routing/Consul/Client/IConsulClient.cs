namespace MailProxy.Routing.Consul.Client;

/// <summary>
/// The part of Consul's HTTP API that MailProxy uses. Every method throws <see cref="ConsulException"/> if Consul does not answer or reports an error.
/// </summary>
public interface IConsulClient : IDisposable
{
    /// <summary>The agent's address for logs, e.g. <c>http://127.0.0.1:8500</c>.</summary>
    string Address { get; }

    IConsulKv Kv { get; }

    IConsulHealth Health { get; }

    AgentEndpoint Agent { get; }

    SessionEndpoint Session { get; }

    IConsulTxn Txn { get; }

    StatusEndpoint Status { get; }

    AclEndpoint Acl { get; }

    CatalogEndpoint Catalog { get; }

    /// <summary>Sends the blocking queries that are under way again. Their callers notice nothing.</summary>
    Task RestartQueriesAsync();
}
