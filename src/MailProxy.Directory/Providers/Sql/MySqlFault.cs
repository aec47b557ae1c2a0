using MySqlConnector;

namespace MailProxy.Directory.Providers.Sql;

/// <summary>Explains the exceptions of MySqlConnector to operators.</summary>
internal static class MySqlFault
{
    /// <summary>
    /// Returns true if a value cannot be compared with a column, because of the column's character set. Three of the error numbers mean "Illegal mix of
    /// collations". The fourth is MySQL 8's "Conversion from collation impossible".
    /// </summary>
    public static bool IsAboutCharacters(MySqlException exception) => exception.Number is 1267 or 1270 or 1271 or 3988;

    public static SqlFault Of(Exception exception, SqlQuery query, string database)
    {
        if (exception is not MySqlException { SqlState: { Length: 5 } state } refused)
        {
            return new SqlFault($"{database}: {exception.GetBaseException().Message}");
        }

        var advice = refused.ErrorCode switch
        {
            MySqlErrorCode.AccessDenied => "refuses the user or the password",
            MySqlErrorCode.UnknownDatabase or MySqlErrorCode.DatabaseAccessDenied => "has no such database, or this user may not use it",
            MySqlErrorCode.TableAccessDenied or MySqlErrorCode.ColumnAccessDenied => $"does not allow {query.Name}; GRANT SELECT on its tables",
            MySqlErrorCode.NoSuchTable or MySqlErrorCode.BadFieldError => $"{query.Name} does not fit the tables; check the setting Schema",
            _ => $"{query.Name} failed",
        };

        // SQLSTATE classes 21, 22 and 45 mean that one user's data caused the error. The server's message is left out whenever it could quote a password:
        // either a user's password, or the one in the connection string.
        var isOfQuestion = state[..2] is "21" or "22" or "45";
        var text = isOfQuestion || query.JudgesPassword || refused.ErrorCode is MySqlErrorCode.AccessDenied ? "" : $": {refused.Message}";
        return new SqlFault($"{database}: {advice} (error {refused.Number}{text})", isOfQuestion) { HasAnswered = isOfQuestion };
    }
}
