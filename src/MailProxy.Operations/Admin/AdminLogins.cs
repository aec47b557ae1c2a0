namespace MailProxy.Operations.Admin;

/// <summary>The answer to <c>GET /v1/logins</c>: the logins of the last hour. Minutes without a login are left out.</summary>
public sealed record AdminLogins(string Node, IReadOnlyList<AdminLoginMinute> Minutes)
{
    /// <summary>The addresses from which most of the remembered wrong passwords came.</summary>
    public IReadOnlyList<AdminGuesser> Clients { get; init; } = [];
}

/// <param name="Names">The number of different user names.</param>
public sealed record AdminGuesser(string Client, int Logins, int Names, DateTimeOffset Last);

/// <param name="Served">The number of successful logins.</param>
/// <param name="Failed">The number of failed logins for each reason (<c>error.type</c> in logs and metrics).</param>
public sealed record AdminLoginMinute(DateTimeOffset Minute, int Served, IReadOnlyDictionary<string, int> Failed);
