namespace MailProxy.Routing.Consul.Client;

public sealed class ConsulClient : IConsulClient
{
    private readonly ConsulHttp _http;

    internal ConsulClient(ConsulOptions options, HttpMessageHandler? handler, TimeProvider time)
    {
        if (!ConsulAddress.TryParse(options.Address, out var address, out var problem))
        {
            throw new ConsulException(ConsulFault.Permanent, $"Consul's address: {problem}");
        }

        var network = new Transport.Tls.AbsoluteNames(handler ?? ConsulTlsFiles.CreateHandler(address, options, time));
        _http = new ConsulHttp(new ConsulRequestHandler(network, options, time), address, time);
        var txn = new TxnEndpoint(_http, options);
        (Txn, Kv) = (txn, new KvEndpoint(_http, txn));
        Health = new HealthEndpoint(_http);
        Agent = new AgentEndpoint(_http);
        Session = new SessionEndpoint(_http, options.SessionNode);
        Status = new StatusEndpoint(_http);
        Acl = new AclEndpoint(_http);
        Catalog = new CatalogEndpoint(_http);
    }

    public string Address => _http.Address;

    public IConsulKv Kv { get; }

    public IConsulHealth Health { get; }

    public AgentEndpoint Agent { get; }

    public SessionEndpoint Session { get; }

    public IConsulTxn Txn { get; }

    public StatusEndpoint Status { get; }

    public AclEndpoint Acl { get; }

    public CatalogEndpoint Catalog { get; }

    public Task RestartQueriesAsync() => _http.RestartQueriesAsync();

    public void Dispose() => _http.Dispose();
}
