namespace MailProxy.Transport.Linux.Splice;

/// <summary>Joins two connections, on the thread that serves the client's connection (its reactor).</summary>
internal sealed class LinuxSplice(LinuxConnection client) : ISpliceFeature
{
    public ISplice Start(ConnectionContext store, SpliceSettings settings, ISpliceOwner owner, ISpliceFollower? follower = null)
    {
        if (store is not LinuxConnection other)
        {
            throw new ArgumentException("Both connections of a splice must come from the same transport.", nameof(store));
        }

        var join = new SpliceJoin(client, other, settings, owner, follower);
        if (client.Reactor.IsCurrent && other.Reactor == client.Reactor)
        {
            join.Start();
        }
        else
        {
            // The splice must start on the thread that serves the client's connection, and this thread must serve the store's connection too. Here, either the
            // caller or the store's connection is on another thread.
            _ = StartFromElsewhereAsync(other, join);
        }

        return join;
    }

    private async Task StartFromElsewhereAsync(LinuxConnection store, SpliceJoin join)
    {
        var home = client.Reactor;
        if (store.Reactor != home)
        {
            try
            {
                await store.Reactor.RunAsync(() => Leave(store));
                await home.RunAsync(() => Arrive(store));
            }
            catch (SocketException)
            {
                // The client's reactor cannot watch the store's socket. The splice starts nevertheless, and tells its owner that the store is gone.
                store.Abort();
            }
        }

        home.Post(static join => ((SpliceJoin)join!).Start(), join);
    }

    private static void Leave(LinuxConnection store)
    {
        if (!store.Socket.IsClosed)
        {
            store.Socket.Detach();
        }
    }

    private void Arrive(LinuxConnection store)
    {
        if (!store.Socket.IsClosed)
        {
            store.Socket.Attach(client.Reactor);
        }
    }
}
