namespace MailProxy.Directory.Providers.Ldap;

internal sealed class LdapParts : IAsyncDisposable
{
    private LdapParts(LdapDirectoryOptions options, ServerSet<LdapServer> servers, string delimiters, ILogger logger, TimeProvider time)
    {
        Servers = servers;
        Queries = new LdapQueries(options, servers);
        Domains = new LdapDomains(options, Queries, time);
        Addresses = new LdapAddresses(options, Queries, Domains, delimiters, logger);
        Wrong = new WrongPasswords(options.WrongPasswords, time);
        Workers = new WorkerThreads<Action>("ldap", options.Connections, options.Waiting, queue => Work(queue, logger));
        var inClear = options.StartTls
            ? [] : servers.All.Where(server => !server.Address.IsTls && !server.Address.IsLoopback).Select(server => server.Address.ToString()).ToList();
        ClearText = inClear.Count == 0 ? null : $"passwords travel in clear to {string.Join(", ", inClear)}: use ldaps:// or {nameof(options.StartTls)}";
    }

    public ServerSet<LdapServer> Servers { get; }

    public LdapQueries Queries { get; }

    public LdapAddresses Addresses { get; }

    public LdapDomains Domains { get; }

    public WrongPasswords Wrong { get; }

    /// <summary>
    /// The LDAP provider's own threads, which block while they wait for answers. A blocking thread can send thousands of searches per second. The library's
    /// asynchronous calls reach only 250 per second.
    /// </summary>
    public WorkerThreads<Action> Workers { get; }

    /// <summary>A warning if passwords are sent over a network without TLS, and otherwise null.</summary>
    public string? ClearText { get; }

    /// <exception cref="ArgumentException">The settings are not valid, or the LDAP library is not installed.</exception>
    public static LdapParts Create(LdapDirectoryOptions options, string delimiters, ILogger logger, TimeProvider time)
    {
        if (LibLdap.Problem is { } missing)
        {
            throw new ArgumentException(missing, nameof(options));
        }

        var dialler = new LdapDialler(options, time);
        var servers =
            options.Servers.Select(
                url => LdapServerAddress.TryParse(url, out var address)
                    ? address : throw new ArgumentException($"'{url}' is not an LDAP URL", nameof(options)));
        return new LdapParts(options, new([.. servers.Select(address => new LdapServer(address, dialler, options, logger, time))]), delimiters, logger, time);
    }

    /// <summary>Waits for the running requests, and then closes all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var server in Servers.All)
        {
            server.Dispose();
        }

        await Task.WhenAll(Servers.DisposeAsync().AsTask(), Workers.DisposeAsync().AsTask());
    }

    private static void Work(IEnumerable<Action> queue, ILogger logger)
    {
        foreach (var request in queue)
        {
            try
            {
                request();
            }
            catch (Exception exception)
            {
                // The error has already been reported to the caller. This worker thread must keep running: with fewer threads, logins would wait longer.
                LdapLog.Broken(logger, exception);
            }
        }
    }
}
