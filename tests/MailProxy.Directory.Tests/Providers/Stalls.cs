using MailProxy.Directory.Tests.Providers.Sql;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers;

/// <summary>A connection that falls silent, as when its server freezes or a firewall forgets it, must not keep its place in the pool.</summary>
internal static class Stalls
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>Stalls a connection before and within each of the server's answers. Each time, the directory must start, let alice in, and stop.</summary>
    /// <param name="create">Makes a directory with a pool of one connection, for a server at the given port.</param>
    /// <param name="connection">Which connection stalls. The first is 1.</param>
    public static async Task AreSurvivedAsync(int serverPort, Func<int, IDirectoryProvider> create, int connection = 1)
    {
        await using var whole = new SlowRelay(serverPort) { Stall = (connection, int.MaxValue) };
        await LogInAsync(create(whole.Port));
        var pieces = whole.Pieces.ToArray();
        var offsets = pieces.SelectMany((size, index) => new[] { pieces[..index].Sum(), pieces[..index].Sum() + (size / 2) }).Append(0).Distinct();

        var faults = await Task.WhenAll(offsets.Select(async offset =>
        {
            await using var relay = new SlowRelay(serverPort) { Stall = (connection, offset) };
            var fault = await Record.ExceptionAsync(() => LogInAsync(create(relay.Port)).WaitAsync(Patience));
            Assert.True(offset > 0 || fault is not null || relay.Connections > connection, "The silent connection was not replaced.");
            return fault is null ? null : $"after {offset} octets: {fault.Message}";
        }));
        Assert.True(faults.All(fault => fault is null), $"Answers of {string.Join(", ", pieces)} octets; {string.Join("; ", faults.OfType<string>())}");
    }

    private static async Task LogInAsync(IDirectoryProvider directory)
    {
        await using (directory)
        {
            await directory.StartAsync(CancellationToken.None);
            var outcome = AuthenticationOutcome.TemporarilyUnavailable;
            await Eventually.TrueAsync(
                async () => (outcome = await directory.OutcomeAsync("alice@example.org", "secret")) != AuthenticationOutcome.TemporarilyUnavailable,
                everyMilliseconds: 200);
            Assert.Equal(AuthenticationOutcome.Authenticated, outcome);
        }
    }
}
