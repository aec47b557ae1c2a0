using System.Text.Json.Serialization;

namespace MailProxy.Operations.Admin;

/// <summary>The answer to <c>GET /v1/user</c>: what a node knows about a user's logins. The answer contains no password.</summary>
/// <param name="Name">The user's name in the directory, or the name that the operator typed if the directory has no such user.</param>
/// <param name="HeldBack">
/// The client IP addresses from which the user's logins are delayed or refused because of wrong passwords. The latest entry comes first.
/// </param>
/// <param name="Route">The user's store, in the format of <c>mailproxy route --json</c>; null if there is no such user.</param>
/// <param name="Store">The addresses of the user's store, and whether this node can connect to them.</param>
/// <param name="Refused">The user's last refused logins, the latest first.</param>
public sealed record AdminUser(
    string Node, string Name, AdminAccount Account, IReadOnlyList<AdminHeldBack> HeldBack, JsonElement? Route, IReadOnlyList<AdminStoreAddress> Store,
    int Sessions, IReadOnlyList<AdminRefused> Refused)
{
    /// <summary>The user's open sessions at this node, at most 50.</summary>
    public IReadOnlyList<AdminLogin> Open { get; init; } = [];

    /// <summary>The user's latest successful logins at this node, one for each address and protocol. Their clients have no port.</summary>
    public IReadOnlyList<AdminLogin> Last { get; init; } = [];

    /// <summary>Who has locked the user, and when. Null if the user is not locked.</summary>
    public string? Locked { get; init; }

    /// <summary>The name of that lock: the user's, or <c>@domain</c>. Null if there is none.</summary>
    public string? LockName { get; init; }

    /// <summary>The blocked network that has the client's address, with its line and file. Null if there is none, or no address was given.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? BlockedBy { get; init; }
}

/// <param name="Since">The time at which the client connected.</param>
/// <param name="Protocol">The listener's name, such as <c>imaps</c>.</param>
/// <param name="Client">The client's address and port.</param>
public sealed record AdminLogin(DateTimeOffset Since, string Protocol, string? Client);

/// <summary>An account, as the directory describes it.</summary>
/// <param name="State">
/// <c>active</c>, <c>disabled</c>, <c>expired</c>, <c>unknown</c>, or one of the following values. <c>restricted</c>: logins are allowed only from some IP
/// addresses or by some protocols. <c>alias</c>: nobody can log in with this name. <c>not_ours</c>: this cluster does not serve the domain. <c>unavailable</c>:
/// the directory does not answer. <c>untold</c>: the directory tells nothing without the user's password or token.
/// </param>
/// <param name="Detail">The reason for the state, or empty.</param>
/// <param name="Users">The users who get an alias's mail; empty for other accounts.</param>
public sealed record AdminAccount(string State, string Detail, IReadOnlyList<string> Users);

/// <summary>A client IP address from which a user's logins are delayed or refused, because of wrong passwords.</summary>
/// <param name="User">The user name as the client wrote it.</param>
/// <param name="Client">The client's address, or the network of an IPv6 client.</param>
/// <param name="Since">The time at which a login was first delayed or refused.</param>
/// <param name="Last">The time at which a login was last delayed or refused.</param>
/// <param name="WaitSeconds">The delay of the last login in seconds; 0 if it was refused.</param>
public sealed record AdminHeldBack(string User, string Client, DateTimeOffset Since, DateTimeOffset Last, double WaitSeconds, string Reason)
{
    /// <summary>One of <see cref="AdminCodes"/>, for <see cref="Reason"/>.</summary>
    public string? Code { get; init; }
}

/// <param name="Address">Host and port.</param>
/// <param name="Problem">The reason why the node's test connection failed; null if it succeeded.</param>
/// <param name="DownSince">The time at which the node began to avoid the address because connections failed; null if the node uses the address.</param>
/// <param name="IsOut">True if Consul's checks or an operator have taken the address offline.</param>
public sealed record AdminStoreAddress(string Address, string? Problem, DateTimeOffset? DownSince, bool IsOut)
{
    /// <summary>One of <see cref="AdminCodes"/>, for <see cref="Problem"/>.</summary>
    public string? Code { get; init; }
}

/// <summary>A refused login, or several similar ones that are counted together.</summary>
/// <param name="Protocol">The listener's name, such as <c>imaps</c>.</param>
/// <param name="Client">The client's address and port.</param>
/// <param name="Name">
/// The user name as the client wrote it; empty if the connection failed before the client sent one. Such a connection is listed for this user if it came from
/// one of the user's IP addresses.
/// </param>
/// <param name="Reason">The failure's <c>error.type</c> in logs and metrics, such as <c>bad_credentials</c>.</param>
/// <param name="Program">The name of the user's mail program; null if the program did not send its name.</param>
public sealed record AdminRefused(
    DateTimeOffset First, DateTimeOffset Last, int Count, string Protocol, string? Client, string Name, string Reason, string Detail, string? Program,
    string Session)
{
    /// <summary>The time of a later successful login with the same program or from the same IP address; null if there was no such login.</summary>
    public DateTimeOffset? LoggedIn { get; init; }

    /// <summary>One of <see cref="AdminCodes"/>, for <see cref="Detail"/>.</summary>
    public string? Code { get; init; }
}
