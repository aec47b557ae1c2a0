namespace MailProxy.Transport.Tls;

/// <summary>Applies a <see cref="RecordBudget"/> below an SslStream, which reads only when it has no whole record left.</summary>
internal sealed class BudgetedChannel(Stream channel, TimeProvider time) : AsyncStream
{
    private RecordBudget _budget;

    public bool IsExceeded => _budget.IsExceeded;

    public void EndHandshake() => _budget.EndHandshake();

    /// <summary>SslStream joins the data of several records, so each octet may stand for one.</summary>
    public void Delivered(int octets) => _budget.Delivered(octets, records: octets);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_budget.MayReceive(time))
        {
            throw new ConnectionResetException(RecordBudget.Exceeded);
        }

        var read = await channel.ReadAsync(buffer, cancellationToken);
        _budget.Received(buffer.Span[..read]);
        return read;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        channel.WriteAsync(buffer, cancellationToken);

    public override void Write(ReadOnlySpan<byte> buffer) => channel.Write(buffer);
}
