using MailProxy.Directory.Pipeline.Access;

namespace MailProxy.Proxy.Login.Authenticate;

/// <param name="tls">The TLS settings for STARTTLS, or null if this node has no certificate.</param>
internal sealed class DialogueSettings(
    SessionServices services, SessionContext session, ServedConnection served, SessionDeadline deadline, TlsServerSettings? tls)
{
    public SessionContext Session => session;

    public ServedConnection Served => served;

    public SessionDeadline Deadline => deadline;

    public TlsServerSettings? Tls => tls;

    public ListenerOptions Listener => session.Listener;

    public LimitOptions Limits => services.Settings.Limits;

    public BlockedNetworks? Blocked => services.Settings.Blocked;

    public ClientOffers Offers => services.Offers;

    public IUserDirectory Directory => services.Directory;

    public string HostName => services.Settings.HostName;

    public CertificateNameRule CertificateName => services.Settings.CertificateName;

    /// <summary>True if the client may send a password: always with TLS, and without TLS only if the settings allow it.</summary>
    public bool MayLogIn => session.IsPrivate || services.Settings.ClearText switch
    {
        ClearTextPolicy.Always => true,
        ClearTextPolicy.Loopback => session.Client is { } client && System.Net.IPAddress.IsLoopback(client.Address),
        _ => false,
    };

    public bool OffersStartTls => Listener.Tls == ListenerTlsMode.StartTls && tls is not null && !session.IsPrivate && session.Tls is { IsEncrypted: false };

    public OfferState Offered =>
        (OffersStartTls ? OfferState.StartTls : OfferState.None)
        | (MayLogIn ? OfferState.MayLogIn : OfferState.None)
        | (session.Tls is { CanBind: true } ? OfferState.CanBind : OfferState.None)
        | (session.Tls is { VerifiedPeerCertificate: not null } ? OfferState.HasCertificate : OfferState.None);

    /// <summary>
    /// Logs a login that was refused because it came without TLS. The user name is not logged, because the proxy refuses such a login command without parsing
    /// it.
    /// </summary>
    public void LogRefusedInClear()
    {
        services.RefusedLogins.Add(session, ProxyFailure.TlsRequired, "a login without TLS");
        services.Attempts.LoginFailed(session, "", new(ProxyFailure.TlsRequired, $"from {session.Client?.Address}", null));
        if (services.Refusals.Takes(session.Client))
        {
            SessionLog.LoginFailed(
                services.Logger, FailureTable.Of(ProxyFailure.TlsRequired).Level, Listener.Name, session.Id, session.Client?.ToString() ?? "-", session.Phase,
                FailureTable.LabelOf(ProxyFailure.TlsRequired), "-", "a login without TLS");
        }
    }

    public void LogForwarded(string peerSession, int? timeToLive) => SessionLog.SpokenFor(
        services.Logger, Listener.Name, session.Id, session.Forwarded?.Peer?.ToString() ?? "-", session.Client?.ToString() ?? "-", peerSession,
        timeToLive ?? -1);
}

/// <summary>The clients that may send a password without TLS.</summary>
public enum ClearTextPolicy
{
    /// <summary>No client may send a password without TLS. This is the default.</summary>
    Never,

    /// <summary>Only clients on this machine may send a password without TLS.</summary>
    Loopback,

    /// <summary>All clients may send a password without TLS.</summary>
    Always,
}
