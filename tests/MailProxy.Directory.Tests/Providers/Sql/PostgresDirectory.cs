using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Helpers to use a PostgreSQL server as a user directory.</summary>
internal static class PostgresDirectory
{
    extension(PostgresServer server)
    {
        /// <summary>The connection string for the read-only role that the documentation recommends.</summary>
        public string Reader => $"Host=127.0.0.1;Port={server.Port};Username=mailproxy;Password=reader secret;Database=postgres;SSL Mode=Disable";
    }

    /// <summary>Starts a server with the default schema and the read-only role. Skips the test if PostgreSQL is not installed.</summary>
    public static async Task<PostgresServer> StartAsync(params string[] settings)
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");
        var server = await PostgresServer.StartAsync(settings);
        try
        {
            await server.ExecuteAsync(SqlSchema.Migration(SqlDialect.PostgreSql));
            await server.ExecuteAsync(
                "CREATE ROLE mailproxy LOGIN PASSWORD 'reader secret'; GRANT USAGE ON SCHEMA mailproxy TO mailproxy; GRANT SELECT ON ALL TABLES IN SCHEMA mailproxy TO mailproxy");
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
