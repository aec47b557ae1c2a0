namespace MailProxy.Http.Users;

/// <summary>How a user's request, or a connection without any, has ended.</summary>
public enum RequestOutcome
{
    Served,

    /// <summary>The client has begun a TLS handshake, and has not completed it.</summary>
    TlsFailed,

    /// <summary>The proxy has refused the request because of its path, host or size, or because it was not encrypted.</summary>
    Refused,
    BadCredentials,
    Throttled,
    DirectoryUnavailable,
    NoRoute,
    Held,
    StoreFailed,

    /// <summary>The client has left before the store began to answer.</summary>
    Unanswered,
}

/// <param name="User">Null unless the user is authenticated.</param>
/// <param name="Status">The status of the response, or 0.</param>
public readonly record struct RequestEnd(RequestOutcome Outcome, IPAddress? Client, string? User, string? Store, int Status);
