namespace MailProxy.Proxy.Failures;

/// <summary>The reason why a session, a login or a recipient failed. <see cref="FailureTable"/> has the texts for clients.</summary>
public enum ProxyFailure
{
    /// <summary>The password is wrong, or the user is unknown. The client must not learn whether the user exists.</summary>
    BadCredentials,

    /// <summary>The password is right, but the account is disabled.</summary>
    UserDisabled,

    /// <summary>The password is right, but it has expired.</summary>
    CredentialsExpired,

    TlsRequired,

    Throttled,

    /// <summary>The user has reached the limit for sessions, on this node or at the store.</summary>
    TooManySessions,

    DirectoryUnavailable,

    /// <summary>No routing rule leads the user to an existing store.</summary>
    NoRoute,

    /// <summary>The user's store is down or refuses connections.</summary>
    StoreUnreachable,

    StoreTimeout,

    /// <summary>TLS with the store is required, but could not be started.</summary>
    StoreTlsFailed,

    /// <summary>The store sent a reply that its protocol does not allow.</summary>
    StoreProtocolError,

    /// <summary>The store asked the proxy to try again later.</summary>
    StoreTemporaryFailure,

    /// <summary>The store refused a login that the directory had accepted. The usual cause is a wrong setting of the proxy or the store.</summary>
    StoreRefusedLogin,

    /// <summary>The store referred the user to another store, and the proxy did not follow the referral.</summary>
    StoreReferred,

    /// <summary>The user's logins are paused, usually because the mailbox is being moved. The pause lasted longer than a login may wait.</summary>
    UserHeld,

    /// <summary>The recipient's domain is ours, but the address does not exist.</summary>
    NoSuchUser,

    /// <summary>The recipient's domain is not ours. Either this client is not allowed to send mail to other domains, or no smarthost is set.</summary>
    RelayDenied,

    /// <summary>An address needs SMTPUTF8, which the store does not offer.</summary>
    StoreLacksUtf8,

    /// <summary>The message needs BINARYMIME, which the store does not offer.</summary>
    StoreLacksBinary,

    /// <summary>A user tried to send mail with a sender address that belongs to somebody else (RFC 6409 6.1).</summary>
    SenderNotOwned,

    /// <summary>The user has reached the hourly limit for sent mail.</summary>
    SubmissionLimited,

    /// <summary>The client sent too many bad commands, or failed to log in too often.</summary>
    TooManyErrors,

    LineTooLong,

    PreLoginTimeout,

    /// <summary>In a session that delivers mail to this node, the client sent nothing for too long.</summary>
    ClientTimeout,

    Draining,

    /// <summary>The user's mailbox has moved to another store, so the session at the old store ends.</summary>
    UserMoved,

    EndedByOperator,

    /// <summary>The client broke the protocol. For example, it spoke HTTP on a mail port, or sent commands when the TLS handshake was due.</summary>
    ClientProtocolError,

    ClientTlsFailed,

    /// <summary>The listener requires a PROXY header, and the peer is not in the listener's TrustedPeers.</summary>
    PeerNotTrusted,

    /// <summary>A trusted peer sent no valid PROXY header in time.</summary>
    ProxyHeaderMissing,

    /// <summary>Proxies forwarded the session in a loop, and its time to live (TTL) has run out.</summary>
    ProxyLoop,

    /// <summary>The client logged out or closed the connection before login, which is not an error.</summary>
    ClientLeft,

    /// <summary>The password is right, but the user has reached the hourly limit for logins.</summary>
    TooManyLogins,

    /// <summary>The session is too old, or the directory has disabled its account.</summary>
    SessionExpired,

    /// <summary>The store does not know a recipient whom the directory lists.</summary>
    StoreLacksUser,

    /// <summary>The directory does not know the recipient, but it has just lost many users.</summary>
    DirectoryLostUsers,

    /// <summary>The user's store takes mail from the proxy, but no logins by this protocol.</summary>
    MailboxElsewhere,

    /// <summary>The store's own rules refuse this client or sender, as a blocklist does.</summary>
    StoreRefusedSender,

    /// <summary>The store's own rules defer this client or sender, as greylisting does.</summary>
    StoreDeferredSender,

    /// <summary>Connections without a login have used up their memory or their places, and this one has to give way.</summary>
    Evicted,

    /// <summary>A peer sent a PROXY header, but the listener expects none from it.</summary>
    ProxyHeaderUnexpected,

    /// <summary>The store has refused a login in words that may mean a wrong password, a barred account or an outage.</summary>
    StoreRefusedUnexplained,

    /// <summary>The client's address is in the file of blocked networks.</summary>
    NetworkBlocked,
}
