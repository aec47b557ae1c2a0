using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Moves.Stores;

/// <summary>Sends requests to the stores' move API over HTTPS.</summary>
/// <param name="certificate">The certificate that MailProxy presents to the stores, or null if the settings name none.</param>
/// <param name="authorities">The certificate authorities to trust for the stores' certificates, or null to trust the system's list.</param>
/// <param name="network">Carries the requests, and belongs to the caller. Null for HTTPS over TCP.</param>
internal sealed class StoreApiClients(
    X509Certificate2? certificate, X509Certificate2Collection? authorities, HttpMessageHandler? network = null) : IDisposable
{
    // The timeout for connecting, including the TLS handshake. It is long, because the old store may be slow: overload is a common reason for a move.
    private static readonly TimeSpan Connect = TimeSpan.FromSeconds(15);

    // The timeout for a request. A request to put a user on hold takes the longest, because the store waits until the user's last session has ended.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan LongPatience = TimeSpan.FromHours(12);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(Uri, TimeSpan), HttpClient> _clients = [];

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
        await using var items = read(new(For(BaseOf(node), Patience))).GetAsyncEnumerator(stop);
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
    public HttpClient ForDoveadm(Uri address) => For(address, Timeout.InfiniteTimeSpan);

    private async Task<T> AskAsync<T>(StoreNode node, TimeSpan patience, Func<StoreMoveClient, Task<T>> ask)
    {
        try
        {
            return await ask(new StoreMoveClient(For(BaseOf(node), patience)));
        }
        catch (StoreMoveException exception)
        {
            throw new MoveException($"{node.Id}: {exception.Message}", exception);
        }
    }

    private HttpClient For(Uri address, TimeSpan patience)
    {
        lock (_clients)
        {
            if (!_clients.TryGetValue((address, patience), out var http))
            {
                _clients[(address, patience)] = http = Create(address, patience);
            }

            return http;
        }
    }

    private HttpClient Create(Uri address, TimeSpan patience)
    {
        if (network is not null)
        {
            return new HttpClient(network, disposeHandler: false) { BaseAddress = address, Timeout = patience };
        }

        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ConnectTimeout = Connect,
            PooledConnectionLifetime = patience == Timeout.InfiniteTimeSpan ? TimeSpan.Zero : Runtime.KeptConnections.GreatestAge,
            SslOptions = new SslClientAuthenticationOptions { TargetHost = address.Host },
        };
        if (certificate is not null)
        {
            handler.SslOptions.ClientCertificateContext = Transport.Tls.ChainedCertificate.ContextOf(certificate);
        }

        if (authorities is not null)
        {
            var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.AddRange(authorities);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        return new HttpClient(handler) { BaseAddress = address, Timeout = patience };
    }
}
