using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Tests.Feed;
using MailProxy.Routing.Tests.Watch;
using Xunit;

namespace MailProxy.Routing.Tests.Membership;

public sealed class ConsulLeaseTests
{
    [Theory, InlineData(25, false), InlineData(29, true)]
    public async Task A_lease_outlasts_an_election_and_is_lost_before_consul_would_end_it(int secondsWithoutLeader, bool isLost)
    {
        var time = new PauseWatchingTime();
        using var consul = new ConsulClient(
            new() { Address = "c.test:1" },
            new AnsweringHandler(path => path.StartsWith("/v1/session/create", StringComparison.Ordinal) ? (200, """{"ID":"s-1"}""") : (500, "No cluster leader")),
            TimeProvider.System);
        await using var lease = await ConsulLease.OfCommandAsync(consul, "drain", time, TestContext.Current.CancellationToken);

        await time.SeePauseAsync();
        time.Advance(TimeSpan.FromSeconds(secondsWithoutLeader));
        if (!isLost)
        {
            // The time limit of a renewal, and the pause after its failure.
            await time.SeePauseAsync();
            await time.SeePauseAsync();
        }

        Assert.Equal(isLost, lease.Lost.IsCancellationRequested);
    }
}
