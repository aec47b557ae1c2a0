namespace MailProxy.Routing.Consul.Registration;

/// <summary>Keeps a proxy registered in Consul as the service <c>mail-proxy</c>. The agent checks by HTTP whether the proxy is ready.</summary>
public sealed class ProxyRegistration : IAsyncDisposable
{
    public const string ServiceName = "mail-proxy";

    // Consul removes a proxy from the list when its check has been critical for this long.
    private const string DeregisterAfter = "1h";

    private readonly ServiceRegistration _registration;

    /// <summary>Prepares the registration with the Consul agent whose address is in the options or in Consul's environment variables.</summary>
    /// <exception cref="ArgumentException">The node id cannot be used.</exception>
    public ProxyRegistration(ConsulOptions consul, ProxyRegistrationOptions options, ILoggerFactory loggers, TimeProvider time)
        : this(ConsulClients.Create(consul, time), options, loggers, time, Random.Shared)
    {
    }

    internal ProxyRegistration(IConsulClient consul, ProxyRegistrationOptions options, ILoggerFactory loggers, TimeProvider time, Random random)
    {
        if (ConsulKey.Problem(options.NodeId) is { } problem)
        {
            throw new ArgumentException(problem, nameof(options));
        }

        var service = new ServiceDefinition
        {
            Id = options.NodeId,
            Name = ServiceName,
            Address = options.Address,
            Port = options.Port,
            Meta = options.Meta,
            Check = new CheckDefinition
            {
                Name = "readiness",
                Http = options.Readiness.AbsoluteUri,
                Interval = GoDuration.Format(options.Interval),
                Timeout = "2s",
                DeregisterCriticalServiceAfter = DeregisterAfter,
            },
        };
        var logger = loggers.CreateLogger("MailProxy.Routing.Registration");
        _registration = new ServiceRegistration(consul, service, new RegistrationTiming(Heartbeat: null), null, time, random, logger);
    }

    /// <summary>Begins to register, and returns at once. Call this once, when the port that answers readiness checks is open.</summary>
    public void Start() => _registration.Start();

    public Task RegisteredAsync(CancellationToken cancellationToken) => _registration.RegisteredAsync(cancellationToken);

    /// <summary>Removes the registration within 3 s.</summary>
    public ValueTask DisposeAsync() => _registration.DisposeAsync();
}
