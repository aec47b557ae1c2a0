using System.Threading.Channels;

namespace MailProxy.Transport.Connections;

/// <summary>Accepted connections that wait for a call of AcceptAsync, like the backlog of a listening socket.</summary>
internal sealed class AcceptQueue
{
    // The maximum number of waiting connections; further connections are reset. The queue is large because thousands of clients connect at once after a
    // failover, and the accepting thread may fall behind.
    private const int Capacity = 10_000;

    private readonly Channel<ConnectionContext> _waiting = Channel.CreateBounded<ConnectionContext>(Capacity);

    /// <summary>Adds a connection. Returns false if the queue is full or closed.</summary>
    public bool TryAdd(ConnectionContext connection) => _waiting.Writer.TryWrite(connection);

    public bool TryTake([NotNullWhen(true)] out ConnectionContext? connection) => _waiting.Reader.TryRead(out connection);

    /// <summary>Waits for the next connection. Returns null when the queue is closed.</summary>
    public async ValueTask<ConnectionContext?> TakeAsync(CancellationToken cancellationToken)
    {
        while (await _waiting.Reader.WaitToReadAsync(cancellationToken))
        {
            if (TryTake(out var connection))
            {
                return connection;
            }
        }

        return null;
    }

    public void Close()
    {
        _waiting.Writer.TryComplete();
        while (TryTake(out var connection))
        {
            connection.Abort();
        }
    }
}
