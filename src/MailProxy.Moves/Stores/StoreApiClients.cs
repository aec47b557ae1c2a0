using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Moves.Stores;

/// <summary>Sends requests to the stores' move API over HTTPS.</summary>
internal sealed class StoreApiClients(StoreReach reach) : IDisposable
{
    // The timeout for connecting, including the TLS handshake. It is long, because the old store may be slow: overload is a common reason for a move.
    private static readonly TimeSpan Connect = TimeSpan.FromSeconds(15);

    // The timeout for a request. A request to put a user on hold takes the longest, because the store waits until the user's last session has ended.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan LongPatience = TimeSpan.FromHours(12);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(string, Uri, TimeSpan), HttpClient> _clients = [];

    /// <exception cref="MoveException">The store refused, or did not answer.</exception>
    public Task<T> AskAsync<T>(StoreNode node, Func<StoreMoveClient, Task<T>> ask) => AskAsync(node, Patience, ask);

    /// <summary>
    /// Sends a request for which the store may read all of a user's mail. It is given up as soon as the store stops
    /// answering other requests, or the lock is lost.
    /// </summary>
    public async Task<T> AskLongAsync<T>(
        StoreNode node, string user, LockCheck? requireLock, Func<StoreMoveClient, CancellationToken, Task<T>> ask,
        CancellationToken stop)
    {
        requireLock ??= _ => Task.CompletedTask;
        await requireLock(stop);
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var asking = AskAsync(node, LongPatience, client => ask(client, giveUp.Token));
        try
        {
            while (await Task.WhenAny(asking, Task.Delay(WatchInterval, giveUp.Token)) != asking)
            {
                await requireLock(stop);
                await AskAsync(node, client => client.GetAsync(user, stop));
            }

            return await asking;
        }
        finally
        {
            await giveUp.CancelAsync();
            await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <exception cref="MoveException">The store refused, or did not send all items.</exception>
    public async IAsyncEnumerable<MailItem> ReadAsync(
        StoreNode node, Func<StoreMoveClient, IAsyncEnumerable<MailItem>> read, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var items = read(new(For(node.Id, BaseOf(node), Patience))).GetAsyncEnumerator(stop);
        while (await AskAsync(node, _ => items.MoveNextAsync().AsTask()))
        {
            yield return items.Current;
        }
    }

    /// <exception cref="MoveException">The store registers no HTTP port.</exception>
    public static Uri BaseOf(StoreNode node) => node.Ports.TryGetValue(StoreService.Http, out var port)
        ? new UriBuilder(Uri.UriSchemeHttps, node.Address, port).Uri
        : throw new MoveException(
            $"{node.Id} registers no http port, so it has no move API. For such stores give --via COMMAND; for many users, --users FILE too.");

    public void Dispose()
    {
        foreach (var http in _clients.Values)
        {
            http.Dispose();
        }
    }

    /// <summary>
    /// Returns a client without a time limit, and with a new connection for each request: doveadm's process gives up its rights at its first command.
    /// The header "Connection: close" would do the same, but Dovecot 2.3 then withholds some answers.
    /// </summary>
    public HttpClient ForDoveadm(string store, Uri address) => For(store, address, Timeout.InfiniteTimeSpan);

    private async Task<T> AskAsync<T>(StoreNode node, TimeSpan patience, Func<StoreMoveClient, Task<T>> ask)
    {
        try
        {
            return await ask(new StoreMoveClient(For(node.Id, BaseOf(node), patience)));
        }
        catch (StoreMoveException exception)
        {
            throw new MoveException($"{node.Id}: {exception.Message}", exception);
        }
    }

    private HttpClient For(string store, Uri address, TimeSpan patience)
    {
        lock (_clients)
        {
            if (!_clients.TryGetValue((store, address, patience), out var http))
            {
                _clients[(store, address, patience)] = http = Create(address, patience, reach.OwnTrust?.GetValueOrDefault(store));
            }

            return http;
        }
    }

    private SocketsHttpHandler CreateHandler(Uri address, TimeSpan patience, StoreTrust? own)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ConnectTimeout = Connect,
            ConnectCallback = Runtime.Dialer.ConnectHttpAsync,
            PooledConnectionLifetime = patience == Timeout.InfiniteTimeSpan ? TimeSpan.Zero : Runtime.KeptConnections.GreatestAge,
            SslOptions = new SslClientAuthenticationOptions { TargetHost = address.Host },
        };
        if (reach.ClientCertificate is { } certificate)
        {
            handler.SslOptions.ClientCertificateContext = Transport.Tls.ChainedCertificate.ContextOf(certificate);
        }

        if ((own?.Authorities ?? reach.Authorities) is { } authorities)
        {
            var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.AddRange(authorities);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        return handler;
    }

    private HttpClient Create(Uri address, TimeSpan patience, StoreTrust? own)
    {
        if (reach.Network is { } network)
        {
            return new HttpClient(network, disposeHandler: false) { BaseAddress = address, Timeout = patience };
        }

        var handler = Runtime.RenewedHandler.Of(() => CreateHandler(address, patience, own));
        var http = new HttpClient(handler) { BaseAddress = address, Timeout = patience };
        if (own?.Name is { } name)
        {
            // The handler verifies the certificate for the name in this header.
            http.DefaultRequestHeaders.Host = new UriBuilder(address) { Host = name }.Uri.Authority;
        }

        return http;
    }
}
