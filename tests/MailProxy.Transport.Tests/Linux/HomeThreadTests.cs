using MailProxy.Transport.Connections;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>Sessions leave their reactor thread for blocking work, and then return to it.</summary>
public sealed class HomeThreadTests() : TransportSuite(LinuxTransports.Create)
{
    [Fact]
    public async Task A_session_leaves_its_thread_and_returns()
    {
        var (client, server) = await PairAsync();
        await server.Connection.ReturnHomeAsync();
        var home = Environment.CurrentManagedThreadId;
        await server.Connection.LeaveHomeAsync();
        Assert.True(Thread.CurrentThread.IsThreadPoolThread);

        // The session has already left its thread, so this completes at once.
        Assert.True(server.Connection.LeaveHomeAsync().AsTask().IsCompleted);
        await client.SendLineAsync("hello");
        await server.ExpectAsync("hello");
        Assert.NotEqual(home, Environment.CurrentManagedThreadId);
        await server.Connection.ReturnHomeAsync();
        Assert.Equal(home, Environment.CurrentManagedThreadId);
        Assert.True(server.Connection.ReturnHomeAsync().AsTask().IsCompleted);
        await server.Connection.LeaveHomeAsync();
    }

    [Fact]
    public async Task Only_work_begun_from_home_continues_on_the_home_thread()
    {
        var (_, server) = await PairAsync();
        await server.Connection.ReturnHomeAsync();
        var home = Environment.CurrentManagedThreadId;
        var work = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<int> back, elsewhere;
        using (server.Connection.BeginFromHome())
        {
            back = ThreadOfAsync(work.Task);
        }

        Assert.Null(SynchronizationContext.Current);
        elsewhere = ThreadOfAsync(work.Task);
        await server.Connection.LeaveHomeAsync();
        work.SetResult();
        Assert.Equal(home, await back);
        Assert.NotEqual(home, await elsewhere);
    }

    private static async Task<int> ThreadOfAsync(Task work)
    {
        await work;
        return Environment.CurrentManagedThreadId;
    }
}
