using MySqlConnector;

namespace MailProxy.Directory.Providers.Sql;

/// <summary>Reads the connection string for MySQL or MariaDB.</summary>
internal static class MySqlSettings
{
    private const string Form = "Write for example Host=db1,db2;Database=mail;Username=mailproxy;SSL Mode=VerifyFull.";

    /// <summary>
    /// Returns what is wrong with the connection string, or null. The message quotes no value from the connection string, because a value may be a password.
    /// </summary>
    public static string? FindProblem(SqlDirectoryOptions options)
    {
        try
        {
            var settings = new MySqlConnectionStringBuilder(options.ConnectionString);

            // A connection string in Dovecot's form, "host=db dbname=mail", is parsed as a single host name with blanks in it.
            return HostsOf(settings).Any(host => host.Length == 0 || host.AsSpan().ContainsAny(' ', '='))
                ? $"names no Host, or its options are not separated by semicolons. {Form}"
                : settings.Database.Length == 0 ? $"names no Database. {Form}"
                : options.PasswordFile.Length > 0 && settings.Password.Length > 0
                ? $"contains a password, and there is a {nameof(options.PasswordFile)} too; keep one of them."
                : null;
        }
        catch (Exception exception) when (PostgresSettings.IsOfText(exception))
        {
            return $"has an unknown option, or a value of the wrong form. {Form}";
        }
    }

    /// <summary>Returns the settings for each server, in the order of the connection string.</summary>
    public static IEnumerable<MySqlConnectionStringBuilder> ForEachHost(SqlDirectoryOptions options)
    {
        var seconds = (uint)Math.Ceiling(options.Timeout.TotalSeconds);
        var given = new MySqlConnectionStringBuilder(options.ConnectionString);
        return HostsOf(given).Select(host => new MySqlConnectionStringBuilder(options.ConnectionString)
        {
            Server = host,

            // MySqlHost limits the connections in use. The second half replaces those that it has given up, which the pool still counts.
            MaximumPoolSize = 2 * (uint)options.Connections,
            MinimumPoolSize = 0,
            ConnectionLifeTime = given.ConnectionLifeTime > 0 ? given.ConnectionLifeTime : (uint)KeptConnections.GreatestAge.TotalSeconds,

            // Pooled connections are not reset, because the proxy changes no session state, and a reset would discard the prepared statements.
            ConnectionReset = false,

            // MySqlConnector would read TINYINT(1) columns as Booleans, but mailcow stores the numbers 0 to 2 in them.
            TreatTinyAsBoolean = false,

            // MySqlConnector would fail on a CHAR(36) that is no GUID, and on the date 0000-00-00.
            GuidFormat = MySqlGuidFormat.None,
            ConvertZeroDateTime = true,

            // After a timeout, the connection is simply closed. With CancellationTimeout = -1, MySqlConnector does not open a second connection to cancel the
            // query.
            ConnectionTimeout = seconds,
            DefaultCommandTimeout = seconds,
            CancellationTimeout = -1,
        });
    }

    private static string[] HostsOf(MySqlConnectionStringBuilder settings) => settings.Server.Split(',', StringSplitOptions.TrimEntries);
}
