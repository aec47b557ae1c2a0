namespace MailProxy.Proxy.Symptoms;

/// <summary>Who has tried what, and where.</summary>
/// <param name="Listener">The listener's name, such as <c>imaps</c>.</param>
/// <param name="Client">Null on transports without IP addresses.</param>
public readonly record struct Attempt(AttemptKind Kind, string Listener, EndPoint? Client)
{
    /// <summary>The user, or the name that the client has sent. Null if there is none.</summary>
    public string? Name { get; init; }

    /// <summary>Null unless the attempt is one recipient of a message.</summary>
    public string? Recipient { get; init; }

    /// <summary>Null or empty if no store was chosen.</summary>
    public string? Store { get; init; }

    /// <summary>True if a user has submitted the mail, or if mail for an unknown address is for a former user.</summary>
    public bool IsProven { get; init; }

    /// <summary>For a session: true if it has ended with LOGOUT or QUIT, false if the client has just left, and otherwise null.</summary>
    public bool? HasGoodbye { get; init; }
}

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
