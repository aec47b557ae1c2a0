using MailProxy.Directory.Providers.Sql;
using Microsoft.Data.Sqlite;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Writes SQLite files for tests.</summary>
internal static class SqliteFile
{
    public static string MayActAs => "UPDATE users SET may_act_as = 'bob@example.org, gone@example.org disabled@example.org' WHERE name = 'alice@example.org';";

    /// <summary>Creates a file with the default schema and the users of most tests.</summary>
    public static void Create(string path) => Execute(path, SqlSchema.Migration(SqlDialect.Sqlite) + SqlRig.Users("", "1") + MayActAs);

    public static void Execute(string path, string sql)
    {
        using var connection = Open(path);
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    public static SqliteConnection Open(string path)
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = path, Pooling = false }.ConnectionString);
        connection.Open();
        return connection;
    }
}
