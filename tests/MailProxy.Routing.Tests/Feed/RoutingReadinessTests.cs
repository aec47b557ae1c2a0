using MailProxy.Routing.Tests.Watch;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

public sealed class RoutingReadinessTests
{
    [Fact]
    public async Task The_wait_for_routes_goes_on_only_while_consul_sends_them()
    {
        var (time, isLoading) = (new PauseWatchingTime(), true);
        var waiting = RoutingReadiness.WaitAsync(
            new TaskCompletionSource().Task, () => Volatile.Read(ref isLoading), TimeSpan.FromSeconds(5), time, TestContext.Current.CancellationToken);
        await time.PassPauseAsync();
        await time.PassPauseAsync();
        await time.SeePauseAsync();
        Assert.False(waiting.IsCompleted);

        Volatile.Write(ref isLoading, false);
        time.Advance(TimeSpan.FromSeconds(2));

        await Assert.ThrowsAsync<TimeoutException>(() => waiting);
    }
}
