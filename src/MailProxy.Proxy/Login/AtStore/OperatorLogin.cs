using MailProxy.Transport;

namespace MailProxy.Proxy.Login.AtStore;

/// <summary>Logs in at a store by IMAP, POP3 or ManageSieve as the proxy does, but without a client. For operators' commands.</summary>
public sealed class OperatorLogin(
    IMailTransport transport, StoreLegOptions options, StoreTlsIdentity tls, MasterAccount? master, IStoreTokenSigner? tokens,
    TimeProvider time)
{
    /// <param name="user">The user's name at the store.</param>
    /// <returns>The connection after the login, which the caller must dispose.</returns>
    /// <exception cref="IOException">The login failed, or the store needs the user's own password. The message says why.</exception>
    public async Task<ConnectionContext> LogInAsync(StoreNode store, MailProtocol protocol, string user, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(store);
        var account = master?.At(store);
        return await TryLogInAsync(store, protocol, user, account, mayRetry: true, cancellationToken)
            ?? (await TryLogInAsync(store, protocol, user, master!.At(store, refused: account), mayRetry: false, cancellationToken))!;
    }

    // Returns null if the account's other password is to be tried.
    private async Task<ConnectionContext?> TryLogInAsync(
        StoreNode store, MailProtocol protocol, string user, MasterAccount? account, bool mayRetry, CancellationToken cancellationToken)
    {
        var method = StoreLoginMethods.ForCommands(store, options) switch
        {
            StoreLoginMethod.Master or StoreLoginMethod.Common when account is null => throw new IOException("Stores:MasterUser is not set"),
            StoreLoginMethod.Token when tokens is null => throw new IOException("Stores:TokenKeyFile is not set"),
            StoreLoginMethod.Password or StoreLoginMethod.Bearer => throw new IOException("the store takes only the user's own password or token"),
            var known => known ?? throw new IOException($"there is no login method '{store.Login}'"),
        };
        if (!StoreConnector.TryFindPort(store, protocol, out var port, out _))
        {
            throw new IOException($"the store offers no port for {(protocol == MailProtocol.Sieve ? "ManageSieve" : protocol.ToString().ToUpperInvariant())}");
        }

        using var secret = method == StoreLoginMethod.Token
            ? tokens!.Sign(store.Id, user, protocol.ToString().ToLowerInvariant(), SessionIds.TextOf(0))
            : new Secret([]);
        var (connection, address) = await ConnectAsync(store, port.Service, user, cancellationToken);
        try
        {
            await connection.ReturnHomeAsync();
            await ProxyHeaderToStore.SendAsync(connection, store, session: null, cancellationToken);
            var settings = tls.SettingsFor(store.Id, address);
            if (port.IsImplicit && await connection.Tls()!.BecomeClientAsync(settings, cancellationToken) is var outcome and not TlsOutcome.Done)
            {
                throw new IOException(HandshakeProblem.Of(connection, outcome));
            }

            var upgrade = !port.IsImplicit && store.Tls == StoreTlsMode.StartTls ? settings : null;
            var (sent, password) = method == StoreLoginMethod.Common ? (StoreLoginMethod.Password, account!.Password) : (method, secret);
            var leg = new StoreLeg(store, user, sent, account, password, upgrade, 0, null, null, 1, "");
            IStoreDialogue dialogue = protocol switch
            {
                MailProtocol.Pop3 => new Pop3.Pop3StoreDialogue(tellClientAddress: false),
                MailProtocol.Sieve => new Sieve.SieveStoreDialogue(tellClientAddress: false, new(), time),
                _ => new Imap.ImapStoreDialogue(tellClientAddress: false),
            };
            var answer = await dialogue.LogInAsync(new ProtocolConnection(connection), leg, cancellationToken);
            if (answer.IsDone)
            {
                return connection;
            }

            if (method is StoreLoginMethod.Master or StoreLoginMethod.Common && account!.MayRetry(store, answer.Report) && mayRetry)
            {
                connection.Abort();
                await connection.DisposeAsync();
                return null;
            }

            // Dovecot hangs up after a master login for a user whom its userdb lacks.
            var mayLackUser = method == StoreLoginMethod.Master && answer.Failure == ProxyFailure.StoreProtocolError;
            throw new IOException(mayLackUser ? $"{answer.Reason}; check that this store has the user, and look into its log" : answer.Reason);
        }
        catch
        {
            connection.Abort();
            await connection.DisposeAsync();
            throw;
        }
    }

    private async Task<(ConnectionContext Connection, string Address)> ConnectAsync(
        StoreNode store, StoreService service, string user, CancellationToken cancellationToken)
    {
        var problem = "none of its addresses can be used";
        foreach (var endpoint in CandidateOrder.Of(store, service, user).Select(candidate => candidate.For(service)!))
        {
            IReadOnlyList<EndPoint>? resolved = null;
            for (var next = 0; next < (resolved?.Count ?? 1); next++)
            {
                try
                {
                    resolved ??= await StoreResolver.ResolveAsync(endpoint, cancellationToken);
                    return (await transport.ConnectAsync(resolved[next], cancellationToken), endpoint.Address);
                }
                catch (Exception exception) when (exception is SocketException or IOException or ConnectionAbortedException)
                {
                    problem = $"{endpoint}: {exception.Message}";
                }
            }
        }

        throw new IOException(problem);
    }
}
