using MySqlConnector;

namespace MailProxy.Directory.Providers.Sql;

/// <summary>Reads the connection string for MySQL or MariaDB.</summary>
internal static class MySqlSettings
{
    private const string Form = "Write for example Host=db1,db2;Database=mail;Username=mailproxy;SSL Mode=VerifyFull.";

    /// <summary>Returns what is wrong with the connection string, or null. The text has none of its values, because one may be a password.</summary>
    public static string? FindProblem(SqlDirectoryOptions options)
    {
        try
        {
            var settings = new MySqlConnectionStringBuilder(options.ConnectionString);

            // Dovecot's form, "host=db dbname=mail", looks like a single host with blanks in its name.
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
        return HostsOf(new MySqlConnectionStringBuilder(options.ConnectionString)).Select(host => new MySqlConnectionStringBuilder(options.ConnectionString)
        {
            Server = host,
            MaximumPoolSize = (uint)options.Connections,
            MinimumPoolSize = 0,

            // The proxy changes nothing in a connection, and a reset would delete its prepared statements.
            ConnectionReset = false,

            // mailcow keeps the numbers 0 to 2 in columns that look like flags.
            TreatTinyAsBoolean = false,

            // A connection whose server does not answer in time is closed. -1: no second connection asks the server to end the query.
            ConnectionTimeout = seconds,
            DefaultCommandTimeout = seconds,
            CancellationTimeout = -1,
        });
    }

    private static string[] HostsOf(MySqlConnectionStringBuilder settings) => settings.Server.Split(',', StringSplitOptions.TrimEntries);
}
