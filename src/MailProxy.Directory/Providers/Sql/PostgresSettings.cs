namespace MailProxy.Directory.Providers.Sql;

/// <param name="Hosts">The servers, at least one, in the order in which they are tried.</param>
/// <param name="Target">The role that a server must have, such as primary.</param>
internal sealed partial record PostgresSettings(
    IReadOnlyList<PostgresAddress> Hosts, NpgsqlConnectionStringBuilder Common, PostgresTarget Target, bool IsBalanced)
{
    private const string Form = "Write for example Host=db.example.org;Database=mail;Username=mailproxy;SSL Mode=VerifyFull.";

    private static readonly NpgsqlConnectionStringBuilder Known = [];

    /// <summary>
    /// Reads a connection string. Error messages name only the options and never their values, because the operator may have put the password into the wrong
    /// option.
    /// </summary>
    public static (PostgresSettings? Settings, string? Problem) Read(string text)
    {
        if (Libpq().IsMatch(text))
        {
            return (null,
                "is written as libpq has it (host=... dbname=..., or postgresql://...). Here it is Host=db1,db2;Database=mail;Username=mailproxy;SSL Mode=VerifyFull, separated by ;, and the password is in PasswordFile.");
        }

        try
        {
            return Of(new NpgsqlConnectionStringBuilder(text));
        }
        catch (Exception exception) when (IsOfText(exception))
        {
            return (null, $"cannot be read: {Culprit(text)}. Put values with ; or = in double quotes. {Form}");
        }
    }

    public static bool IsOfText(Exception exception) =>
        exception is ArgumentException or FormatException or InvalidCastException or KeyNotFoundException or OverflowException or NotSupportedException
            or InvalidOperationException;

    private static (PostgresSettings? Settings, string? Problem) Of(NpgsqlConnectionStringBuilder settings)
    {
        if (string.IsNullOrWhiteSpace(settings.Host))
        {
            return (null, "names no Host.");
        }

        var hosts = new List<PostgresAddress>();
        foreach (var host in settings.Host.Split(',', StringSplitOptions.TrimEntries))
        {
            if (PostgresAddress.Parse(host, settings.Port) is not { } address)
            {
                return (null, $"has an invalid Host: it contains a blank or another character that host names do not have. {Form}");
            }

            hosts.Add(address);
        }

        if (TargetOf(settings.TargetSessionAttributes) is not { } target)
        {
            return (null, "has an invalid Target Session Attributes; use any, primary, standby, prefer-primary, prefer-standby, read-write or read-only.");
        }

        var isBalanced = settings.LoadBalanceHosts;

        // These two options are removed, because MailProxy itself chooses the server. Npgsql is given only one server at a time, and would then refuse these
        // options.
        settings.Remove("Target Session Attributes");
        settings.Remove("Load Balance Hosts");
        return (new PostgresSettings(hosts, settings, target, isBalanced), null);
    }

    private static PostgresTarget? TargetOf(string? text) => text?.Replace("-", "", StringComparison.Ordinal).ToUpperInvariant() switch
    {
        null or "" or "ANY" => PostgresTarget.Any,
        "PRIMARY" => PostgresTarget.Primary,
        "STANDBY" => PostgresTarget.Standby,
        "PREFERPRIMARY" => PostgresTarget.PreferPrimary,
        "PREFERSTANDBY" => PostgresTarget.PreferStandby,
        "READWRITE" => PostgresTarget.ReadWrite,
        "READONLY" => PostgresTarget.ReadOnly,
        _ => null,
    };

    // Recognises connection strings in the form of Dovecot, Postfix and psql: a URL, or a list of pairs separated by blanks. Npgsql would parse a list of pairs
    // without semicolons as one long host name.
    [GeneratedRegex(
        @"^\s*(postgres(ql)?://|dbname\s*=[^;]*$|(host|hostaddr|port|dbname|user|password|sslmode)\s*=\s*('(\\.|[^'\\])*'|[^\s;']*)\s+"
        + @"(host|hostaddr|port|dbname|database|user|username|password|passfile|sslmode|sslrootcert|connect_timeout|application_name|target_session_attrs|options)\s*=)",
        RegexOptions.IgnoreCase)]
    private static partial Regex Libpq();

    // Finds out which option is wrong. Npgsql's own message may contain a value, so it is not used. An unknown option is not named either, because it may be
    // part of a password.
    private static string Culprit(string text)
    {
        foreach (var piece in text.Split(';'))
        {
            var key = piece.Split('=')[0].Trim();
            try
            {
                _ = new NpgsqlConnectionStringBuilder(piece);
            }
            catch (Exception exception) when (IsOfText(exception))
            {
                return Known.ContainsKey(key)
                    ? string.Create(CultureInfo.InvariantCulture, $"{key} has a value of the wrong form") : "it has an unknown option";
            }
        }

        return "it is not a list of Name=value separated by ;";
    }
}
