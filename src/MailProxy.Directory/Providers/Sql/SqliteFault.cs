using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace MailProxy.Directory.Providers.Sql;

internal static class SqliteFault
{
    public static SqlFault Of(Exception exception, SqlQuery query, string path)
    {
        if (exception is not SqliteException { SqliteErrorCode: var code })
        {
            return new SqlFault($"SQLite '{path}': {query.Name}: {(query.JudgesPassword ? exception.GetType().Name : exception.Message)}");
        }

        var what = code switch
        {
            raw.SQLITE_BUSY or raw.SQLITE_LOCKED => "is locked by a writer (WAL mode would let readers pass: PRAGMA journal_mode = WAL)",
            raw.SQLITE_INTERRUPT => $"{query.Name} took too long",
            raw.SQLITE_CORRUPT => "is damaged; restore it, and run PRAGMA integrity_check",
            raw.SQLITE_CANTOPEN => System.IO.File.Exists(path) ? "cannot be opened (rights of the file and its folder?)" : "does not exist",
            raw.SQLITE_NOTADB => "is not a SQLite database",
            raw.SQLITE_ERROR => $"{query.Name} does not fit the database; has config/sql/sqlite.sql been applied to it?",
            _ => $"{query.Name} failed",
        };

        // If the password is a parameter of the query, the exception's message is left out, because it may contain the password.
        return new SqlFault($"SQLite '{path}': {what} (SQLite error {code}{(query.JudgesPassword ? "" : $": {exception.Message}")})");
    }
}
