namespace MailProxy.Transport.Connections;

/// <summary>Passes a reader on without a copy, and shows a derived class what is read.</summary>
internal abstract class ObservedReader(PipeReader inner) : PipeReader
{
    private ReadOnlySequence<byte> _buffer;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await inner.ReadAsync(cancellationToken).ConfigureAwait(false);
        Note(result);
        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        if (!inner.TryRead(out result))
        {
            return false;
        }

        Note(result);
        return true;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (!_buffer.IsEmpty)
        {
            OnConsumed(_buffer.Slice(0, consumed));
        }

        _buffer = default;
        inner.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    /// <param name="length">The octets that a read has brought, with those that earlier reads have left.</param>
    protected virtual void OnRead(long length)
    {
    }

    protected abstract void OnConsumed(ReadOnlySequence<byte> octets);

    private void Note(ReadResult result)
    {
        _buffer = result.Buffer;
        OnRead(_buffer.Length);
    }
}
