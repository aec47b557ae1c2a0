using MailProxy.Store.Engine.Disk;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class WorkQueueTests
{
    [Fact]
    public async Task Gathering_ends_with_enough_items_and_afterwards_a_single_item_wakes_the_thread()
    {
        var queue = new WorkQueue<int>();
        List<int> taken = [];
        var gathering = Task.Run(
            () =>
            {
                queue.Gather(3, Timeout.InfiniteTimeSpan);
                queue.Take(taken, 10);
            },
            Stop);
        Assert.True(queue.TryAdd(1) && queue.TryAdd(2) && queue.TryAdd(3));
        await gathering.WaitAsync(Stop);
        Assert.Equal([1, 2, 3], taken);

        queue.Gather(3, TimeSpan.Zero);
        var taking = Task.Run(() => queue.Take(out var item) ? item : 0, Stop);
        queue.TryAdd(4);
        Assert.Equal(4, await taking.WaitAsync(Stop));
    }

    [Fact]
    public async Task Gathering_ends_when_the_queue_is_complete()
    {
        var queue = new WorkQueue<int>();
        var gathering = Task.Run(() => queue.Gather(3, Timeout.InfiniteTimeSpan), Stop);
        queue.TryAdd(1);
        queue.Complete();
        await gathering.WaitAsync(Stop);
        Assert.True(queue.Take(out _));
    }
}
