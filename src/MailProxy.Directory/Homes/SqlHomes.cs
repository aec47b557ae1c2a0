using System.Data.Common;
using MailProxy.Directory.Providers.Sql;
using Microsoft.Data.Sqlite;
using MySqlConnector;

namespace MailProxy.Directory.Homes;

/// <summary>Writes homes into an SQL database, many in one transaction.</summary>
/// <param name="file">For SQLite: the database.</param>
internal sealed class SqlHomes(HomeOptions options, SqlDialect dialect, string file) : IHomeWriter
{
    private const int TimeoutSeconds = 30;
    private static readonly string[] Parameters = ["user", "local", "domain", "home", "old"];

    private readonly string _query = options.Query.Length > 0 ? options.Query
        : $"UPDATE {(dialect == SqlDialect.PostgreSql ? "mailproxy." : "")}users SET home = @home WHERE name = @user AND COALESCE(home, '') = @old";

    /// <summary>Returns what is wrong with an operator's statement, or null.</summary>
    public static string? FindProblem(string query) => query.Length == 0 ? null : SqlQueryParser.FindParameters(query) switch
    {
        var names when names.Except(Parameters).FirstOrDefault() is { } unknown => $"@{unknown} is not a parameter; use @{string.Join(", @", Parameters)}",
        var names when !names.Contains("home") || !names.Intersect(["user", "local"]).Any() => "must use @home, and @user or @local",
        _ => null,
    };

    // No user has this name, because RFC 2606 reserves its domain.
    public Task CheckAsync(CancellationToken stop) => RunAsync([new("probe@mailproxy.invalid", "probe", null)], isTrial: true, stop);

    public Task<IReadOnlyDictionary<string, string>> WriteAsync(IReadOnlyList<HomeChange> changes, CancellationToken stop) =>
        RunAsync(changes, isTrial: false, stop);

    private async Task<IReadOnlyDictionary<string, string>> RunAsync(IReadOnlyList<HomeChange> changes, bool isTrial, CancellationToken stop)
    {
        var refused = new Dictionary<string, string>();
        try
        {
            await using var connection = Connect();
            await connection.OpenAsync(stop);
            await using var transaction = await connection.BeginTransactionAsync(stop);
            foreach (var change in changes)
            {
                var rows = await UpdateAsync(transaction, change, stop);
                if (rows == 0 && AddressName.Parse(change.User, null)?.InLetters is { } letters)
                {
                    rows = await UpdateAsync(transaction, change with { User = letters.ToString() }, stop);
                }

                if (rows > (isTrial ? 0 : 1))
                {
                    throw new IOException(dialect == SqlDialect.MySql
                        ? $"Homes:Query changed {rows} rows for {change.User}. Only a table with transactions (InnoDB) takes that back. "
                            + "With MyISAM or Aria the rows stay changed: correct their homes, and the query"
                        : $"Homes:Query would change {rows} rows for {change.User}, so it was rolled back");
                }

                if (rows == 0)
                {
                    refused[change.User] = "Homes:Query changed no row: the user is not in the table, or the home has changed meanwhile";
                }
            }

            await (isTrial ? transaction.RollbackAsync(stop) : transaction.CommitAsync(stop));
            return refused;
        }
        catch (Exception exception)
            when (exception is DbException or SocketException or TimeoutException or UnauthorizedAccessException or InvalidOperationException)
        {
            throw new IOException($"{options.Write}: {ControlCharacters.Escape(exception.Message)}", exception);
        }
    }

    // Returns the number of changed rows, or -1 for a statement that does not tell, such as a call of a function.
    [SuppressMessage("Security", "CA2100:Review SQL queries for security vulnerabilities", Justification = "The statement is configuration; values are parameters.")]
    private async Task<int> UpdateAsync(DbTransaction transaction, HomeChange change, CancellationToken stop)
    {
        await using var command = transaction.Connection!.CreateCommand();
        (command.Transaction, command.CommandTimeout, command.CommandText) = (transaction, TimeoutSeconds, _query);
        var at = change.User.LastIndexOf('@');
        string[] values = [change.User, at < 0 ? change.User : change.User[..at], at < 0 ? "" : change.User[(at + 1)..], change.Home, change.Old ?? ""];
        foreach (var name in SqlQueryParser.FindParameters(_query))
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, values[Array.IndexOf(Parameters, name)]);

            // The server then takes the column's type, such as citext.
            (parameter as NpgsqlParameter)?.NpgsqlDbType = NpgsqlTypes.NpgsqlDbType.Unknown;
            command.Parameters.Add(parameter);
        }

        return await command.ExecuteNonQueryAsync(stop);
    }

    private DbConnection Connect()
    {
        var password = options.PasswordFile.Length > 0 && dialect != SqlDialect.Sqlite ? PasswordFile.Read(options.PasswordFile) : null;
        switch (dialect)
        {
            case SqlDialect.PostgreSql:
                var postgres = new NpgsqlConnectionStringBuilder(options.ConnectionString) { Pooling = false };
                postgres.Password = password ?? postgres.Password;
                postgres.TargetSessionAttributes = postgres.Host!.Contains(',', StringComparison.Ordinal) ? "read-write" : null;
                postgres.GssEncryptionMode = postgres.ContainsKey("GSS Encryption Mode") ? postgres.GssEncryptionMode : GssEncryptionMode.Disable;
                return new NpgsqlConnection(postgres.ConnectionString);
            case SqlDialect.MySql:
                var mysql = new MySqlConnectionStringBuilder(options.ConnectionString) { Pooling = false, LoadBalance = MySqlLoadBalance.FailOver };
                mysql.Password = password ?? mysql.Password;
                return new MySqlConnection(mysql.ConnectionString);
            default:
                return new SqliteConnection(
                    new SqliteConnectionStringBuilder { DataSource = file, Mode = SqliteOpenMode.ReadWrite, Pooling = false }.ConnectionString);
        }
    }
}
