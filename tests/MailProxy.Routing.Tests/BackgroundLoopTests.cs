using MailProxy.Runtime;
using Xunit;

namespace MailProxy.Routing.Tests;

public sealed class BackgroundLoopTests
{
    [Fact]
    public async Task Disposing_cancels_the_work_and_waits_for_its_end()
    {
        var loop = new BackgroundLoop();
        var cleanUp = new TaskCompletionSource();
        loop.Start(() => Task.WhenAll(new TaskCompletionSource().Task.WaitAsync(loop.Token), cleanUp.Task));
        var disposal = loop.DisposeAsync().AsTask();
        Assert.True(loop.IsStopping);
        Assert.False(disposal.IsCompleted);
        cleanUp.SetResult();
        await disposal;
    }

    [Fact]
    public async Task Nothing_starts_after_disposal()
    {
        var loop = new BackgroundLoop();
        var started = 0;
        loop.Start(() => Task.FromResult(++started));
        await loop.DisposeAsync();
        loop.Start(() => Task.FromResult(++started));
        await loop.DisposeAsync();
        Assert.Equal(1, started);
    }

    [Fact]
    public async Task A_failure_of_the_work_is_not_lost()
    {
        var loop = new BackgroundLoop();
        loop.Start(() => throw new IOException("broken"));
        loop.Start(() => Task.CompletedTask);
        await Assert.ThrowsAsync<IOException>(async () => await loop.DisposeAsync());
    }
}
