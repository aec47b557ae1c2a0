using System.Collections.Frozen;
using static MailProxy.Proxy.Failures.ProxyFailure;
using static MailProxy.Proxy.Attempts.OutcomeWeight;

namespace MailProxy.Proxy.Attempts;

/// <summary>
/// The table of all outcomes but success, with whose fault each is: one for each <see cref="ProxyFailure"/>, and those for which the
/// proxy has no reply of its own.
/// </summary>
public static class OutcomeCodes
{
    private static readonly FrozenDictionary<ProxyFailure, OutcomeCode> ByFailure =
        Enum.GetValues<ProxyFailure>().ToFrozenDictionary(failure => failure, Describe);

    public static OutcomeCode ConnectionLimit { get; } = new(
        "connection_limit", Blame.Proxy, FaultyPart.Proxy, Everybody, "The proxy, the listener or the client's address has as many connections as allowed.");

    public static OutcomeCode InternalError { get; } = new(
        "internal_error", Blame.Proxy, FaultyPart.Proxy, Everybody, "A bug in the proxy. Its log has the details.");

    public static OutcomeCode StoreClosed { get; } = new(
        "store_closed", Blame.Server, FaultyPart.Store, Everybody, "The store ended the session during a command, or just after the login.");

    public static OutcomeCode CommandRefused { get; } = new(
        "command_refused", Blame.Server, FaultyPart.Store, Everybody, "The store refused the session's last command, or reported an error of its own.");

    public static OutcomeCode CommandUnanswered { get; } = new(
        "command_unanswered", Blame.Server, FaultyPart.Store, Everybody, "The client gave up, or timed out, before the store had answered a login or a command.");

    public static OutcomeCode SessionDropped { get; } = new(
        "session_dropped", Blame.Client, FaultyPart.Client, OnlyInCollapse, "The client's side ended a session early, as after a load balancer's timeout.");

    public static OutcomeCode StoreRefusedMail { get; } = new(
        "store_refused_mail", Blame.Server, FaultyPart.Store, Everybody, "The store answered 5xx.");

    public static OutcomeCode StoreDeferredMail { get; } = new(
        "store_deferred_mail", Blame.Server, FaultyPart.Store, Everybody, "The store answered 4xx.")
    { IsOutage = true };

    public static OutcomeCode RelayFailed { get; } = new(
        "relay_failed", Blame.Server, FaultyPart.Relay, Everybody, "The relay did not take the mail.");

    public static OutcomeCode MilterRefused { get; } = new(
        "milter_refused", Blame.Proxy, FaultyPart.Milter, Everybody, "A milter rejected the mail.");

    public static OutcomeCode MilterDeferred { get; } = new(
        "milter_deferred", Blame.Proxy, FaultyPart.Milter, Everybody, "A milter deferred the mail, or did not answer.");

    public static OutcomeCode MilterDiscarded { get; } = new(
        "milter_discarded", Blame.Proxy, FaultyPart.Milter, Everybody, "A milter discarded the mail, and the sender heard 250.");

    public static OutcomeCode ProxyRefusedMail { get; } = new(
        "proxy_refused_mail", Blame.Proxy, FaultyPart.Proxy, Everybody, "The proxy itself refused or deferred the mail, for example because of its size.");

    public static OutcomeCode MailAbandoned { get; } = new(
        "mail_abandoned", Blame.Client, FaultyPart.Client, OnlyKnown, "The sender gave up before the end of the message.");

    public static OutcomeCode HttpRefused { get; } = new(
        "http_refused", Blame.Client, FaultyPart.Proxy, OnlyKnown, "The proxy refused an HTTP request because of its path, host, size or lack of TLS.");

    public static OutcomeCode StoreHttpError { get; } = new(
        "store_http_error", Blame.Unknown, FaultyPart.Store, Everybody, "The store did not answer an HTTP request, or answered 403, 404 or 5xx.");

    /// <summary>The codes that are no <see cref="ProxyFailure"/>.</summary>
    public static IReadOnlyList<OutcomeCode> Further { get; } =
    [
        .. typeof(OutcomeCodes).GetProperties().Where(property => property.PropertyType == typeof(OutcomeCode))
            .Select(property => (OutcomeCode)property.GetValue(null)!),
    ];

    public static IEnumerable<OutcomeCode> All => Enum.GetValues<ProxyFailure>().Select(Of).Concat(Further);

    public static OutcomeCode Of(ProxyFailure failure) => ByFailure[failure];

    // A failure that is not named here counts for everybody.
    private static OutcomeCode Describe(ProxyFailure failure)
    {
        var (blame, part, weight) = failure switch
        {
            Draining or UserMoved or EndedByOperator or SessionExpired => (Blame.Nobody, FaultyPart.Proxy, None),
            BadCredentials or UserDisabled or CredentialsExpired or Throttled => (Blame.Client, FaultyPart.Account, OnlyKnown),
            ClientLeft or TlsRequired or TooManyErrors or PreLoginTimeout or ClientTimeout => (Blame.Client, FaultyPart.Client, OnlyKnown),
            ClientTlsFailed or ClientProtocolError or LineTooLong => (Blame.Client, FaultyPart.Client, Everybody),
            TooManySessions or TooManyLogins or SenderNotOwned or SubmissionLimited => (Blame.Client, FaultyPart.Proxy, Everybody),
            StoreLacksUtf8 or StoreLacksBinary or StoreRefusedSender or StoreDeferredSender => (Blame.Client, FaultyPart.Store, Everybody),
            NoSuchUser or RelayDenied => (Blame.Client, FaultyPart.Directory, OnlyKnown),
            DirectoryLostUsers => (Blame.Directory, FaultyPart.Directory, OnlyKnown),
            DirectoryUnavailable => (Blame.Directory, FaultyPart.Directory, Everybody),
            StoreUnreachable or StoreTimeout or StoreTlsFailed or StoreProtocolError or StoreTemporaryFailure => (Blame.Server, FaultyPart.Store, Everybody),
            StoreRefusedLogin or StoreLacksUser => (Blame.Unknown, FaultyPart.Store, Everybody),
            StoreRefusedUnexplained => (Blame.Unknown, FaultyPart.Store, OnlyKnown),
            StoreReferred => (Blame.Unknown, FaultyPart.Routing, Everybody),
            NoRoute or UserHeld or MailboxElsewhere => (Blame.Proxy, FaultyPart.Routing, Everybody),
            NetworkBlocked => (Blame.Client, FaultyPart.Proxy, OnlyKnown),
            Evicted => (Blame.Proxy, FaultyPart.Proxy, OnlyKnown),
            _ => (Blame.Proxy, FaultyPart.Proxy, Everybody),
        };
        var row = FailureTable.Of(failure);
        return new(row.Metric, blame, part, weight, row.Text)
        {
            AfterGreeting = failure switch
            {
                StoreRefusedLogin or StoreRefusedUnexplained or StoreTemporaryFailure or StoreReferred or StoreLacksUtf8 or StoreLacksBinary
                    or TooManySessions or UserDisabled or CredentialsExpired => Reach.Answered,
                StoreTlsFailed => Reach.Failed,
                _ => Reach.Unclear,
            },
            MayReplaceGreeting = failure is StoreRefusedSender or StoreDeferredSender,
            IsOutage = failure is StoreUnreachable or StoreTimeout or StoreProtocolError or StoreTemporaryFailure,
        };
    }
}
