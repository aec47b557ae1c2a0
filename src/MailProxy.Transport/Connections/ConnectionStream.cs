namespace MailProxy.Transport.Connections;

/// <summary>A connection as a stream, for libraries that work only with streams.</summary>
internal sealed class ConnectionStream(ConnectionContext connection, IReceiveFeature input, IHomeThreadFeature home) : AsyncStream
{
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        home.IsCurrent ? input.ReceiveAsync(buffer, cancellationToken) : ReadAtHomeAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var writing = connection.Transport.Output.WriteAsync(buffer, cancellationToken);
        return writing.IsCompletedSuccessfully ? ValueTask.CompletedTask : new ValueTask(writing.AsTask());
    }

    public override void Write(ReadOnlySpan<byte> buffer) => throw new NotSupportedException("Only asynchronous writes are supported.");

    public override async ValueTask DisposeAsync()
    {
        await connection.DisposeAsync();
        await base.DisposeAsync();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _ = connection.DisposeAsync().AsTask();
        }

        base.Dispose(disposing);
    }

    // Switches back to the connection's thread, then reads. After Kestrel has waited for a slow client, it calls this stream from the thread pool. From there,
    // each read and write would need two thread switches.
    private async ValueTask<int> ReadAtHomeAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await home.ReturnAsync().ConfigureAwait(false);
        return await input.ReceiveAsync(buffer, cancellationToken).ConfigureAwait(false);
    }
}

public static class ConnectionStreams
{
    /// <summary>
    /// Returns a stream over a connection of the Linux transport. Reads continue on the connection's thread, so the caller must not block after a read.
    /// Disposing the stream closes the connection.
    /// </summary>
    public static Stream AsStream(this ConnectionContext connection) =>
        connection.Features.Get<IReceiveFeature>() is { } input && connection.Features.Get<IHomeThreadFeature>() is { } home
            ? new ConnectionStream(connection, input, home)
            : throw new NotSupportedException("Only connections of the Linux transport can be used as a stream.");
}
