using System.Net.Sockets;
using MailProxy.Proxy;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Transport;
using MailProxy.Transport.Portable;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Logs in at stores with the settings of a proxy.</summary>
/// <param name="master">Reads the proxies' account at a store; null if there is none.</param>
/// <param name="signer">Makes the signer of the proxies' tokens; null if there is no key.</param>
internal sealed class StoreLogins(
    StoreLegOptions options, StoreTlsIdentity tls, Func<string, MasterAccount?> master, Func<IStoreTokenSigner?> signer, TimeSpan patience,
    TimeProvider time)
{
    /// <summary>Opens the connections. Null for TCP.</summary>
    public IMailTransport? Network { get; init; }

    public string? CertificateNameOf(StoreNode store) => tls.Own.GetValueOrDefault(store.Id)?.Name;

    /// <summary>True if the proxies pass on the user's own password or token, so that no command can log in.</summary>
    public bool NeedsUsersSecret(StoreNode store) =>
        StoreLoginMethods.ForCommands(store, options) is StoreLoginMethod.Password or StoreLoginMethod.Bearer;

    /// <summary>Returns the name of the proxies' account if they name the user as its authorization identity. Otherwise null.</summary>
    public string? MasterUserAt(StoreNode store) => StoreLoginMethods.ForCommands(store, options) == StoreLoginMethod.Master ? master(store.Id)?.User : null;

    /// <exception cref="MoveException">The login failed.</exception>
    public async Task<StoreWire> LogInAsync(StoreNode store, MailProtocol protocol, string user, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var tokens = signer();
            using var owned = tokens as IDisposable;
            var login = new OperatorLogin(Network ?? new PortableTransport(time), options, tls, master(store.Id), tokens, time);
            return new StoreWire(await login.LogInAsync(store, protocol, user, either.Token), time);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new MoveException($"no answer within {patience.TotalSeconds:0.#} s") { Cause = MoveCauses.Login };
        }
        catch (Exception exception) when (
            exception is IOException or UnauthorizedAccessException or CertificateFileException or SocketException or ConnectionAbortedException)
        {
            throw new MoveException(PrintableText.Of(exception.Message), exception) { Cause = MoveCauses.Login };
        }
    }

    public async Task<ImapMailReader> OpenReaderAsync(StoreNode store, string user, CancellationToken cancellationToken) =>
        await ImapMailReader.OpenAsync(new ImapClient(await LogInAsync(store, MailProtocol.Imap, user, cancellationToken)), cancellationToken);
}
