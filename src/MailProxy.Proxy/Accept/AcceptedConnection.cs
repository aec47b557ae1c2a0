using MailProxy.Proxy.Login;
using MailProxy.Proxy.Pop3;

namespace MailProxy.Proxy.Accept;

/// <summary>
/// Serves an accepted connection. If the listener needs a PROXY header or implicit TLS, these come first, and then the session begins. This class catches all
/// errors that happen before the user is logged in at a store.
/// </summary>
internal static class AcceptedConnection
{
    /// <summary>
    /// Returns when the session has ended, or when the user is logged in. After login, <see cref="Splice.LiveSession"/> serves the session. Errors of the
    /// client or store cause no exception.
    /// </summary>
    public static async Task ServeAsync(NodeServices node, SessionContext session, ServedConnection served, long acceptedAt, CancellationToken stop)
    {
        node.Shared.Metrics.Began(session.Listener.Name);
        using var deadline = new SessionDeadline(node.Shared.Deadlines, session, node.Shared.Settings.Limits, acceptedAt, stop);
        try
        {
            if (session.Listener.ProxyHeader != ProxyHeaderMode.Off
                && await ProxyHeaderReading.RunAsync(session, served, node.Shared.Settings.Limits, deadline) is { } failure)
            {
                await EndWithoutClientAsync(node.Shared, session, failure);
                return;
            }

            session.Transcript = node.Shared.Transcripts.Begin(session, node.Shared.Time);
            session.Transcript?.Note($"{session.Client} connects to {session.Listener.Name}");
            if (ClientIdentity.IsBlocked(node.Shared.Settings.Blocked, session))
            {
                await EndWithoutClientAsync(node.Shared, session, ProxyFailure.NetworkBlocked);
                return;
            }

            var tls = TlsFor(node.Shared, session.Listener.Protocol!.Value);
            if (session.Listener.Tls == ListenerTlsMode.Implicit && !await EncryptAsync(node.Shared, session, tls, deadline))
            {
                return;
            }

            var wire = new ProtocolConnection(served.Connection, session.Transcript?.OfClient) { IsAtClientsStart = true };
            var settings = new DialogueSettings(node.Shared, session, served, deadline, tls);
            if (session.Listener.Protocol is MailProtocol.Mx or MailProtocol.Lmtp)
            {
                await new RelaySession(session, node.Relay, settings, wire).RunAsync(stop);
                return;
            }

            var (client, store, relay) = DialoguesFor(node, wire, settings, session);
            await new LoginSession(session, node.Login, served, deadline, client, store, relay).RunAsync(stop);
        }
        catch (OperationCanceledException)
        {
            await EndCancelledAsync(node.Shared, session, deadline.Ending);
        }
        catch (Exception exception) when (exception is IOException or ConnectionAbortedException or ConnectionResetException)
        {
            session.EndedBy = $"connection lost: {exception.Message}";
        }
        catch (Exception exception)
        {
            session.EndedBy = "an internal error";
            node.Shared.Attempts.Broke(session, exception);
            SessionLog.Broke(node.Shared.Logger, exception, session.Listener.Name, session.Id, session.Phase);
        }
        finally
        {
            // After login at a store, LiveSession serves the session and calls Finish at its end. All other sessions end here.
            if (!session.IsSpliced)
            {
                node.Shared.Finish(session);
            }
        }
    }

    private static async ValueTask<bool> EncryptAsync(SessionServices services, SessionContext session, TlsServerSettings? tls, SessionDeadline deadline)
    {
        session.Enter(SessionPhase.Encrypting);
        if (tls is null)
        {
            session.Fail(ProxyFailure.ClientTlsFailed, "this node has no certificate");
            return false;
        }

        var failure = await ClientTls.BecomeServerAsync(session, tls, services.Settings.Limits, deadline);
        if (failure is not { } failed)
        {
            return true;
        }

        session.EndedBy = session.FailureDetail;
        if (failed != ProxyFailure.ClientLeft)
        {
            services.Metrics.Failed(session.Listener.Name, failed);
        }

        if (failed is not (ProxyFailure.ClientLeft or ProxyFailure.Evicted))
        {
            services.RefusedLogins.Add(session, failed, session.FailureDetail);
        }

        return false;
    }

    // A client that uses ALPN must name the listener's protocol (docs/security.md). SMTP has no registered ALPN name. The TLS settings are read for each
    // session, because certificates are renewed while the node runs.
    private static TlsServerSettings? TlsFor(SessionServices services, MailProtocol protocol) => protocol switch
    {
        MailProtocol.Imap => services.Settings.Tls?.For("imap"),
        MailProtocol.Pop3 => services.Settings.Tls?.For("pop3"),
        MailProtocol.Sieve => services.Settings.Tls?.For("managesieve"),
        _ => services.Settings.Tls?.Current,
    };

    private static (IClientDialogue Client, IStoreDialogue Store, SubmissionRelay? Relay) DialoguesFor(
        NodeServices node, ProtocolConnection wire, DialogueSettings settings, SessionContext session)
    {
        var services = node.Login;
        var tellClientAddress = services.Settings.Stores.TellClientAddress;
        switch (session.Listener.Protocol)
        {
            case MailProtocol.Imap:
                return (new ImapClientDialogue(wire, settings), new ImapStoreDialogue(tellClientAddress), null);
            case MailProtocol.Pop3:
                return (new Pop3ClientDialogue(wire, settings), new Pop3StoreDialogue(tellClientAddress), null);
            case MailProtocol.Sieve:
                return (new SieveClientDialogue(wire, settings, services.SieveExtensions, services.Settings.Stores.SieveExtensions),
                    new SieveStoreDialogue(tellClientAddress, services.SieveExtensions, services.Time), null);
            default:
                var client =
                    new SubmissionClientDialogue(wire, settings, services.Settings.Submission.Mode == SubmissionMode.Relay ? null : services.HomeExtensions);
                return (client, new SmtpStoreDialogue(tellClientAddress, services.HomeExtensions),
                    new SubmissionRelay(session, node.Relay, settings, wire, client));
        }
    }

    // A peer that sends no valid PROXY header is not a mail client, so its connection is closed without a reply. A client that is blocked, or has too many
    // connections, gets an error message.
    private static async ValueTask EndWithoutClientAsync(SessionServices services, SessionContext session, ProxyFailure failure)
    {
        if (failure == ProxyFailure.ClientLeft)
        {
            return;
        }

        services.Metrics.Failed(session.Listener.Name, failure);
        if (failure is not (ProxyFailure.TooManySessions or ProxyFailure.NetworkBlocked))
        {
            session.Connection.Abort();
        }
        else if (session.Listener.Tls != ListenerTlsMode.Implicit)
        {
            await GoodbyeLines.RefuseAsync(session.Connection, session.Listener.Protocol!.Value, failure);
        }
    }

    private static async Task EndCancelledAsync(SessionServices services, SessionContext session, ProxyFailure failure)
    {
        session.EndedBy = FailureTable.LabelOf(failure);

        // A part of the answer "OK" may already have reached the client. A BYE in the middle of this answer would confuse the client, so none is sent.
        var mayHaveAccepted = session is { Phase: SessionPhase.Answering, User: not null };
        if (failure == ProxyFailure.ClientLeft || session.Phase < SessionPhase.Greeting || mayHaveAccepted)
        {
            return;
        }

        session.Fail(failure, "");
        services.Metrics.Failed(session.Listener.Name, failure);
        try
        {
            await GoodbyeLines.SendAsync(session, failure, services.Time);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException or ConnectionAbortedException)
        {
            session.EndedBy = $"{FailureTable.LabelOf(failure)}, and the client did not read it";
        }
    }
}
