namespace MailProxy.Proxy.Attempts;

/// <summary>
/// The record of one connection, login, session, recipient or HTTP request: who has tried what, where, and how it ended.
/// <see cref="AttemptRecorder"/> completes it. Address health, failover and <c>status</c> only read it.
/// A copy takes a hundred instructions, so the records of successes are filled in place.
/// </summary>
/// <param name="Listener">The listener's name, such as <c>imaps</c>.</param>
/// <param name="Client">Null on transports without IP addresses.</param>
public record struct Attempt(AttemptKind Kind, string Listener, EndPoint? Client)
{
    /// <summary>The user, or the name that the client has sent. Null if there is none.</summary>
    public string? Name { get; set; }

    /// <summary>The user's name in the directory, or null unless the user is authenticated.</summary>
    public string? User { get; set; }

    /// <summary>Null unless the attempt is one recipient of a message.</summary>
    public string? Recipient { get; init; }

    /// <summary>The domain of the recipient, or else of the user, in the case in which it was given. Empty if there is none.</summary>
    public readonly ReadOnlySpan<char> Domain
    {
        get
        {
            var address = (Recipient ?? User ?? Name).AsSpan();
            var at = address.LastIndexOf('@');
            return at < 0 ? [] : address[(at + 1)..];
        }
    }

    /// <summary>Null or empty if no store was chosen.</summary>
    public string? Store { get; set; }

    /// <summary>The server's node in Consul. Null unless the store has each user on one of several servers.</summary>
    public string? Server { get; set; }

    /// <summary>The store's service, whatever its TLS: never <c>Imaps</c> or <c>Pop3s</c>. Null if no store was chosen.</summary>
    public StoreService? Service { get; set; }

    /// <summary>Null for a success.</summary>
    public OutcomeCode? Outcome { get; set; }

    /// <summary>Why it has failed, for operators. It may have a client's text.</summary>
    public string? Detail { get; set; }

    public readonly Blame Blame => AttemptJudge.BlameOf(this);

    /// <summary>
    /// How long the server took. For a session: its slowest command since its last record, until the answer began.
    /// Null if the server was not asked, and if the time says nothing because the proxy was late.
    /// </summary>
    public TimeSpan? Took { get; set; }

    /// <summary>
    /// True for a session that goes on. Such a record only reports <see cref="Took"/>, and is neither a success nor a failure.
    /// It comes at once after a command of a second or more, and otherwise at most every 10 s.
    /// </summary>
    public bool IsOpen { get; init; }

    /// <summary>True if the proxy itself was starved or paused while it waited.</summary>
    public bool WasLate { get; set; }

    /// <summary>True if the proxy could not ask the server at all, as for a lack of descriptors.</summary>
    public bool IsLocal { get; init; }

    /// <summary>True if anybody could have sent this attempt to a healthy server, and have made it fail.</summary>
    public bool MayBeProvoked { get; init; }

    /// <summary>True if a user has submitted the mail, or if mail for an unknown address is for a former user.</summary>
    public bool IsProven { get; init; }

    /// <summary>For a session: true if it has ended with LOGOUT or QUIT, false if the client has just left, and otherwise null.</summary>
    public bool? HasGoodbye { get; set; }

    /// <summary>What <see cref="SuccessMemory"/> knew of the client before this attempt.</summary>
    public ClientPast Past { get; set; }

    /// <summary>True if this client has succeeded before.</summary>
    public readonly bool IsKnown => IsProven || Past.Users != 0;

    /// <summary>What the store's refusal means, or null if there was none.</summary>
    internal ReplyMeaning? Meaning { get; init; }

    /// <summary>True if the proxy has logged in with its own account, certificate or token.</summary>
    internal bool HasProxysCredentials { get; init; }

    public readonly Attempt Failed(OutcomeCode code, string detail) => this with { Outcome = code, Detail = detail };

    internal readonly Attempt Failed(FailureReport report, string detail) => this with
    {
        Outcome = OutcomeCodes.Of(report.Failure),
        Detail = detail,
        Meaning = report.Meaning,
        HasProxysCredentials = report.HasProxysCredentials,
        MayBeProvoked = MayBeProvoked || report.IsUnproven,
        WasLate = report.WasLate,
        IsLocal = report.IsLocal,
    };
}

/// <param name="Key">Tells clients apart, at this proxy only.</param>
/// <param name="AddressKey">The same for the client's address at this listener.</param>
/// <param name="Users">One of 32 bits for each user who has succeeded as this client (<see cref="StableHash.BitOf"/>), or 0.</param>
public readonly record struct ClientPast(ulong Key, ulong AddressKey, uint Users);

public enum AttemptKind
{
    /// <summary>Also a connection that ends before its first login.</summary>
    Login,

    /// <summary>What follows a login at a store.</summary>
    Session,

    /// <summary>A recipient of an unauthenticated sender, or a connection that ends before its first recipient.</summary>
    IncomingMail,

    /// <summary>A recipient of a user who has logged in.</summary>
    SubmittedMail,
    HttpRequest,
}
