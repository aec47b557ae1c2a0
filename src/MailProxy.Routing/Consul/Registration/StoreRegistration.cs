namespace MailProxy.Routing.Consul.Registration;

/// <summary>
/// Keeps a store registered in Consul as <c>mail-store</c>, with a TTL check that the store's process renews. If the process dies or hangs, the check becomes
/// critical within the TTL. The store then stays registered, but counts as offline, and its users get a temporary failure.
/// </summary>
public sealed class StoreRegistration : IAsyncDisposable
{
    /// <summary>The name of the TTL check in all versions. Proxies know by it that the store registers itself.</summary>
    internal const string CheckName = "heartbeat of the store";

    // The shortest TTL that is allowed. A shorter TTL could expire during a garbage collection, which may stop the process for nearly a second.
    private static readonly TimeSpan MinTtl = TimeSpan.FromSeconds(1);

    // At its start, the store asks Consul whether another process uses its id. If the answer takes longer than this, the store starts anyway. It repeats the
    // check before it registers.
    private static readonly TimeSpan NamePatience = TimeSpan.FromSeconds(5);

    private readonly ServiceRegistration _registration;

    /// <summary>Prepares the registration with the Consul agent whose address is in the options or in Consul's environment variables.</summary>
    /// <exception cref="ArgumentException">The store id, the address, a port or the TTL is not valid.</exception>
    public StoreRegistration(ConsulOptions consul, StoreRegistrationOptions options, ILoggerFactory loggers, TimeProvider time)
        : this(ConsulClients.Create(consul, time), consul.StoreServiceName, options, new GreetingProbe(options.Listening), loggers, time, Random.Shared)
    {
    }

    internal StoreRegistration(
        IConsulClient consul, string serviceName, StoreRegistrationOptions options, IGreetingProbe probe, ILoggerFactory loggers, TimeProvider time,
        Random random)
    {
        var timing = new RegistrationTiming(options.Ttl / 3) { Warnings = options.Warnings, Admit = options.Admit };
        var logger = loggers.CreateLogger("MailProxy.Routing.Registration");
        _registration = new ServiceRegistration(
            consul, Definition(serviceName, options), timing, new DuplicateStoreFinder(consul, serviceName, options, probe), time, random, logger);
    }

    /// <summary>Completes if this store's id belongs to another process or data folder. This store must then stop.</summary>
    public Task NameTaken => _registration.NameTaken;

    /// <summary>
    /// Checks that no other process uses the store's id at another address. Call this method before the process listens on its ports. If the process were
    /// already listening, the check would find the process itself.
    /// </summary>
    /// <param name="consul">The settings for the connection to Consul. If Consul does not answer, the id is checked later, before the store registers.</param>
    /// <param name="options">The store's registration. Ports that are not known yet may be 0.</param>
    public static async Task RequireNameAsync(ConsulOptions consul, StoreRegistrationOptions options, CancellationToken cancellationToken)
    {
        using var client = ConsulClients.Create(consul, TimeProvider.System);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(NamePatience);
        try
        {
            var duplicates = new DuplicateStoreFinder(client, consul.StoreServiceName, options, new GreetingProbe([]));
            if (await duplicates.FindAsync(isRegistered: false, limit.Token) is { } problem)
            {
                throw new StoreNameTakenException(problem);
            }
        }
        catch (Exception exception)
            when (exception is ConsulException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // Nothing is logged here, because the store's id is checked again before the store registers. That check logs an outage of Consul.
            return;
        }
    }

    /// <summary>Begins to register, and returns at once. Call this once, when the store accepts connections.</summary>
    public void Start() => _registration.Start();

    /// <summary>Completes when the store is registered as healthy, however long the agent takes to answer.</summary>
    public Task RegisteredAsync(CancellationToken cancellationToken) => _registration.RegisteredAsync(cancellationToken);

    /// <summary>Removes the registration within 3 s.</summary>
    public ValueTask DisposeAsync() => _registration.DisposeAsync();

    private static ServiceDefinition Definition(string serviceName, StoreRegistrationOptions options)
    {
        if (StoreId.Problem(options.StoreId) is { } problem)
        {
            throw new ArgumentException(problem, nameof(options));
        }

        if (Uri.CheckHostName(options.Address) == UriHostNameType.Unknown)
        {
            throw new ArgumentException($"'{options.Address}' is neither a host name nor an IP address", nameof(options));
        }

        if (options.Ttl < MinTtl)
        {
            throw new ArgumentException($"a TTL of {options.Ttl} is too short", nameof(options));
        }

        var meta = options.Ports.ToDictionary(p => StoreMeta.PortKey(p.Key), p => p.Value is > 0 and <= ushort.MaxValue
            ? p.Value.ToString(CultureInfo.InvariantCulture)
            : throw new ArgumentException($"{p.Value} is not a port number for {p.Key}", nameof(options)));
        meta[StoreMeta.Tls] = StoreMeta.TlsValue(options.Tls);
        if (options.Login is { } login)
        {
            meta[StoreMeta.Login] = login;
        }

        if (options.IsExclusive)
        {
            meta[StoreMeta.Exclusive] = "true";
        }

        if (options.Term > 0)
        {
            meta[StoreMeta.Term] = options.Term.ToString(CultureInfo.InvariantCulture);
        }

        return new ServiceDefinition
        {
            Id = options.StoreId,
            Name = serviceName,
            Address = options.Address,
            Port = options.Ports.GetValueOrDefault(StoreService.Imap),
            Meta = meta,

            // The check's first state is "passing". With Consul's default, "critical", every start of the store would look like a short outage.
            Check = new CheckDefinition { Name = CheckName, Ttl = GoDuration.Format(options.Ttl), Status = HealthStatus.Passing },
        };
    }
}
