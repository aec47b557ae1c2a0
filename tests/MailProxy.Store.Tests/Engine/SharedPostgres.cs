using MailProxy.Store.Engine.Postgres;
using MailProxy.Store.Tests.Engine;
using MailProxy.Testing;
using Xunit;

[assembly: AssemblyFixture(typeof(SharedPostgres))]

namespace MailProxy.Store.Tests.Engine;

/// <summary>One PostgreSQL server for all tests. It starts when a test first needs it.</summary>
public sealed class SharedPostgres : IAsyncDisposable
{
    private static readonly Lazy<Task<PostgresServer>> Server = new(() => PostgresServer.StartAsync());
    private static int _schemas;

    /// <summary>Returns the settings for a new store.</summary>
    public static async Task<PostgresOptions> NewAsync()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "postgresql is not installed");
        return new()
        {
            ConnectionString = $"Host=127.0.0.1;Port={(await Server.Value).Port};Username=owner;Database=postgres;SSL Mode=Disable;Maximum Pool Size=8",
            Schema = $"store_{Interlocked.Increment(ref _schemas)}",
        };
    }

    public async ValueTask DisposeAsync()
    {
        if (Server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await Server.Value).DisposeAsync();
        }
    }
}
