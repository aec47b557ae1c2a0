namespace MailProxy.Routing.Consul.Client;

public sealed class ConsulClient : IConsulClient
{
    private readonly ConsulHttp _http;

    /// <summary>Creates a client for the Consul agent whose address is in the options or in Consul's environment variables.</summary>
    /// <exception cref="ConsulException">The address of Consul is not valid, or the CA file cannot be used.</exception>
    public ConsulClient(ConsulOptions options, TimeProvider time)
        : this(ConsulEnvironment.Apply(options, Environment.GetEnvironmentVariable), options.Network, time)
    {
    }

    internal ConsulClient(ConsulOptions options, HttpMessageHandler? handler, TimeProvider time)
    {
        if (!ConsulAddress.TryParse(options.Address, out var address, out var problem))
        {
            throw new ConsulException(ConsulFault.Permanent, $"Consul's address: {problem}");
        }

        _http = new ConsulHttp(handler ?? ConsulTlsFiles.CreateHandler(address, options, time), address, options, new ConsulToken(options), time);
        var txn = new TxnEndpoint(_http, options);
        (Txn, Kv) = (txn, new KvEndpoint(_http, txn));
        Health = new HealthEndpoint(_http);
        Agent = new AgentEndpoint(_http);
        Session = new SessionEndpoint(_http);
        Status = new StatusEndpoint(_http);
    }

    public string Address => _http.Address;

    public IConsulKv Kv { get; }

    public IConsulHealth Health { get; }

    public IConsulAgent Agent { get; }

    public IConsulSession Session { get; }

    public IConsulTxn Txn { get; }

    public IConsulStatus Status { get; }

    internal ConsulHttp Http => _http;

    public void Dispose() => _http.Dispose();
}
