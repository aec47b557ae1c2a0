namespace MailProxy.Directory.Providers.Sql;

/// <summary>The values for a query's parameters. The type must not be a record, because a record's ToString would show the password.</summary>
/// <param name="user">The whole login name or mail address in canonical form: <c>local@domain</c> in lower case.</param>
/// <param name="protocol">The protocol of the login, such as <c>imap</c>. Null if the query looks up a mail recipient.</param>
/// <param name="client">The IP address of the client that logs in. Null if the query looks up a mail recipient.</param>
/// <param name="password">The password in clear, or null if the query does not check the password.</param>
internal sealed class SqlArguments(string user, string local, string domain, string? protocol = null, string? client = null, string? password = null)
{
    /// <summary>Values for a query that only tests whether the database answers. No user has the test address, because RFC 2606 reserves its domain.</summary>
    public static SqlArguments Probe { get; } = new("probe@mailproxy.invalid", "probe", "mailproxy.invalid");

    /// <summary>For a page of users: the last name of the page before.</summary>
    public string? After { get; init; }

    public object this[string parameter] => parameter.ToLowerInvariant() switch
    {
        "user" or "address" => user,
        "local" => local,
        "domain" => domain,
        "protocol" => protocol,
        "client" => client,
        "password" => password,
        "after" => After,
        _ => throw new ArgumentOutOfRangeException(nameof(parameter)),
    } ?? (object)DBNull.Value;
}
