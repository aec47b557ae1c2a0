namespace MailProxy.Transport.Tls;

/// <summary>Applies <see cref="SslStreamLimits"/> to a channel.</summary>
internal sealed class BudgetedChannel(Stream channel, SslStreamLimits limits) : AsyncStream
{
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        limits.BeforeRead();
        var read = await channel.ReadAsync(buffer, cancellationToken);
        limits.Received(buffer.Span[..read]);
        return read;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        channel.WriteAsync(buffer, cancellationToken);

    public override void Write(ReadOnlySpan<byte> buffer) => channel.Write(buffer);
}
