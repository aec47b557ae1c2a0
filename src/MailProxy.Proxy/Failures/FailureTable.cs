using System.Collections.Frozen;
using static MailProxy.Proxy.Failures.ProxyFailure;

namespace MailProxy.Proxy.Failures;

/// <summary>The replies to clients, the log level and the metric for each failure. docs/telemetry-reference.md is generated from it.</summary>
internal static class FailureTable
{
    private const string Unavailable = "[UNAVAILABLE]";
    private const string SysTemp = "[SYS/TEMP]";
    private const string TryLater = "Temporary failure, please try again later.";

    private static readonly FrozenDictionary<ProxyFailure, FailureRow> Rows = new Dictionary<ProxyFailure, FailureRow>
    {
        [BadCredentials] = new("[AUTHENTICATIONFAILED]", "[AUTH]", "535 5.7.8", "550 5.7.1", "Authentication failed.", LogLevel.Information, "bad_credentials"),
        [UserDisabled] = new("[CONTACTADMIN]", "[AUTH]", "525 5.7.13", "550 5.2.1", "This account is disabled.", LogLevel.Information, "user_disabled"),
        [CredentialsExpired] = new("[EXPIRED]", "[AUTH]", "535 5.7.8", "550 5.7.1", "The password has expired.", LogLevel.Information, "credentials_expired"),
        [TlsRequired] = new("[PRIVACYREQUIRED]", "[AUTH]", "530 5.7.0", "530 5.7.0", "Start TLS first.", LogLevel.Information, "tls_required"),
        [Throttled] = new("[LIMIT]", "[IN-USE]", "421 4.7.0", "421 4.7.0", "Too many attempts, please wait.", LogLevel.Information, "throttled"),
        [TooManySessions] = new("[LIMIT]", "[IN-USE]", "421 4.7.0", "421 4.7.0", "Too many sessions.", LogLevel.Information, "too_many_sessions"),
        [TooManyLogins] = new("[LIMIT]", "[LOGIN-DELAY]", "421 4.7.0", "421 4.7.0", "Too many logins, please wait.", LogLevel.Information, "too_many_logins"),
        [DirectoryUnavailable] = Temporary("451 4.4.3", "directory_unavailable"),
        [NoRoute] = Temporary("451 4.4.4", "no_route"),
        [StoreUnreachable] = Temporary("451 4.4.1", "store_unreachable"),
        [StoreTimeout] = Temporary("451 4.4.2", "store_timeout"),
        [StoreTlsFailed] = Temporary("451 4.4.1", "store_tls_failed"),
        [StoreProtocolError] = Temporary("451 4.4.0", "store_protocol_error"),
        [StoreTemporaryFailure] = Temporary("451 4.4.0", "store_temporary_failure"),
        [StoreRefusedLogin] = Temporary("451 4.4.0", "store_refused_login", LogLevel.Error),
        [StoreRefusedUnexplained] = new(
            "", "", "454 4.7.0", "451 4.4.0", "The server that holds this mailbox has refused the login.", LogLevel.Information,
            "store_refused_unexplained"),
        [StoreReferred] = Temporary("451 4.4.6", "store_referred"),
        [StoreLacksUser] = Temporary("451 4.3.5", "store_lacks_user"),
        [DirectoryLostUsers] = new(
            Unavailable, SysTemp, "454 4.7.0", "451 4.3.5", "Many users are missing from this site's directory, please try again later.", LogLevel.Warning,
            "directory_lost_users"),
        [UserHeld] = new(Unavailable, SysTemp, "450 4.2.1", "450 4.2.1", TryLater, LogLevel.Information, "user_held"),
        [NoSuchUser] = new("[AUTHENTICATIONFAILED]", "[AUTH]", "550 5.1.1", "550 5.1.1", "No such user here.", LogLevel.Information, "no_such_user"),
        [RelayDenied] = new(
            "[CANNOT]", "[AUTH]", "550 5.7.1", "550 5.7.1", "Relaying denied: this server delivers to its own domains only.", LogLevel.Information,
            "relay_denied"),
        [StoreLacksUtf8] = new(
            Unavailable, SysTemp, "451 4.6.7", "451 4.6.7", "The server that holds this mailbox takes no internationalized address.", LogLevel.Information,
            "store_lacks_utf8"),
        [StoreLacksBinary] = new(
            Unavailable, SysTemp, "451 4.6.3", "451 4.6.3", "The server that holds this mailbox takes no binary content, and nothing is converted here.",
            LogLevel.Warning, "store_lacks_binary"),
        [MailboxElsewhere] = new(
            "[ALERT]", "[SYS/PERM]", "550 5.7.0", "550 5.7.0", "Your mailbox is not at this server. Ask your administrator which server to use.",
            LogLevel.Information, "mailbox_elsewhere"),
        [StoreRefusedSender] = new(
            "[CANNOT]", "[SYS/PERM]", "554 5.7.1", "554 5.7.1", "The server that holds this mailbox refuses this client or sender.",
            LogLevel.Information, "store_refused_sender"),
        [StoreDeferredSender] = new(
            "[LIMIT]", "[IN-USE]", "454 4.7.1", "451 4.7.1", "The server that holds this mailbox defers this client or sender, please try again later.",
            LogLevel.Information, "store_deferred_sender"),
        [SenderNotOwned] = new("[CANNOT]", "[AUTH]", "553 5.7.1", "553 5.7.1", "This sender address is not yours.", LogLevel.Information, "sender_not_owned"),
        [SubmissionLimited] = new(
            "[LIMIT]", "[IN-USE]", "450 4.7.1", "450 4.7.1", "Too much mail in too short a time, please try again later.", LogLevel.Information,
            "submission_limited"),
        [TooManyErrors] = Ending("[LIMIT]", "[AUTH]", "421 4.7.0", "Too many errors, goodbye.", "too_many_errors"),
        [LineTooLong] = Ending("[LIMIT]", "[SYS/PERM]", "421 4.5.2", "Line too long, goodbye.", "line_too_long"),
        [PreLoginTimeout] = Ending(Unavailable, SysTemp, "421 4.4.2", "No login in time, goodbye.", "pre_login_timeout"),
        [Evicted] = Ending(Unavailable, SysTemp, "421 4.3.2", "This server is too busy, please try again later.", "evicted"),
        [ClientTimeout] = Ending(Unavailable, SysTemp, "421 4.4.2", "Nothing came for too long, goodbye.", "client_timeout"),
        [Draining] = Ending(Unavailable, SysTemp, "421 4.3.2", "This server is shutting down, please connect again.", "draining"),
        [UserMoved] = Ending(Unavailable, SysTemp, "421 4.3.2", "Your mailbox has moved, please connect again.", "user_moved"),
        [EndedByOperator] = Ending(Unavailable, SysTemp, "421 4.3.2", "An administrator has ended this session, please connect again.", "ended_by_operator"),
        [SessionExpired] = Ending(Unavailable, SysTemp, "421 4.3.2", "This session has expired, please log in again.", "session_expired"),
        [ClientProtocolError] = Ending("[CLIENTBUG]", "[SYS/PERM]", "421 4.5.0", "Protocol error, goodbye.", "client_protocol_error"),
        [ClientTlsFailed] = Ending("[CLIENTBUG]", "[SYS/PERM]", "421 4.7.0", "TLS failed.", "client_tls_failed", LogLevel.Information),
        [NetworkBlocked] = Ending("[CANNOT]", "[SYS/PERM]", "421 4.7.1", "Your address is blocked.", "network_blocked"),
        [PeerNotTrusted] = Ending("[CANNOT]", "[SYS/PERM]", "421 4.7.0", "This address may not connect here.", "peer_not_trusted", LogLevel.Warning),
        [ProxyHeaderMissing] = Ending("[CANNOT]", "[SYS/PERM]", "421 4.7.0", "A PROXY protocol header comes first here.", "proxy_header_missing", LogLevel.Warning),
        [ProxyHeaderUnexpected] = Ending(
            Unavailable, SysTemp, "421 4.3.5", "This port expects no PROXY protocol header from this address.", "proxy_header_unexpected", LogLevel.Information),
        [ProxyLoop] = Ending(Unavailable, SysTemp, "421 4.4.6", "This session goes round in circles between proxies.", "proxy_loop", LogLevel.Error),
        [ClientLeft] = Ending("", "", "221 2.0.0", "Bye.", "client_left"),
    }.ToFrozenDictionary();

    public static FailureRow Of(ProxyFailure failure) => Rows[failure];

    /// <summary>The failure's name in logs, metrics and docs, e.g. <c>store_unreachable</c>.</summary>
    public static string LabelOf(ProxyFailure failure) => Rows[failure].Metric;

    private static FailureRow Temporary(string recipient, string metric, LogLevel level = LogLevel.Warning) =>
        new(Unavailable, SysTemp, "454 4.7.0", recipient, TryLater, level, metric);

    private static FailureRow Ending(string imap, string pop3, string smtp, string text, string metric, LogLevel level = LogLevel.Debug) =>
        new(imap, pop3, smtp, smtp, text, level, metric, EndsSession: true);
}
