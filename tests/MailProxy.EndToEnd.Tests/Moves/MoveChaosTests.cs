using System.Globalization;
using MailProxy.EndToEnd.Tests.Moves.Chaos;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Moves;

/// <summary>
/// Moves random users who have live sessions and incoming mail, while proxies, stores and the move commands are killed. At the end, each acknowledged message
/// must exist exactly once, on one store. No user may have been served by two stores at once, and no client may have read invalid IMAP or POP3. Runs with the
/// same MAILPROXY_CHAOS_SEED take the same actions, but the timing depends on the machine. All events are written to the file that MAILPROXY_CHAOS_LOG names.
/// </summary>
[Collection(nameof(MoveChaosCollection))]
public sealed class MoveChaosTests
{
    [Fact]
    [Trait(Tier.Name, Tier.Walk)]
    public Task Nothing_is_lost_doubled_or_served_twice_while_processes_die() => RunAsync(ChaosSize.Small);

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public Task The_same_with_200_users_and_500_moves()
    {
        Assert.SkipUnless(TestScale.IsFull, "takes minutes: set MAILPROXY_SCALE=1");
        return RunAsync(ChaosSize.Full);
    }

    private static async Task RunAsync(ChaosSize size)
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("MAILPROXY_CHAOS_SEED"), NumberStyles.None, CultureInfo.InvariantCulture, out var given)
            ? given : Random.Shared.Next(1, 1_000_000);
        var (summary, problems) = await ChaosRunner.RunAsync(size, seed);
        TestContext.Current.TestOutputHelper?.WriteLine(summary);
        Assert.True(problems.Length == 0, $"{problems}\n{summary}");
    }
}
