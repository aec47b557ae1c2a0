using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace MailProxy.Http.Hosting;

/// <summary>
/// Adapts a connection's input to Kestrel. When the client half-closes the connection, Kestrel must end the running request or WebSocket. The transport does
/// not report a half-close as a closed connection, because the mail protocols still answer after one. So this class reports it to Kestrel.
/// </summary>
/// <param name="ended">Cancelled when the client has half-closed the connection.</param>
internal sealed class RequestReader(PipeReader input, CancellationTokenSource ended) : PipeReader
{
    public override void AdvanceTo(SequencePosition consumed) => input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    public override bool TryRead(out ReadResult result) => input.TryRead(out result);

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (cancellationToken.CanBeCanceled)
        {
            return ReadCancellableAsync(cancellationToken);
        }

        var reading = input.ReadAsync(CancellationToken.None);
        if (reading.IsCompletedSuccessfully)
        {
            return new ValueTask<ReadResult>(Seen(reading.Result));
        }

        return WaitAsync(reading);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> WaitAsync(ValueTask<ReadResult> reading) => Seen(await reading);

    // YARP reuses its cancellation tokens for later requests. The transport registers its cancellation callback only when a read's token differs from the
    // previous read's token. So the transport would miss the cancellation of a reused token. Each read therefore gets a new, linked token.
    private async ValueTask<ReadResult> ReadCancellableAsync(CancellationToken cancellationToken)
    {
        using var own = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        return Seen(await input.ReadAsync(own.Token));
    }

    private ReadResult Seen(ReadResult result)
    {
        if (result.IsCompleted && !ended.IsCancellationRequested)
        {
            // Cancel on the thread pool, because the cancellation callbacks of Kestrel and YARP may be slow.
            ThreadPool.UnsafeQueueUserWorkItem(static source => source.Cancel(), ended, preferLocal: false);
        }

        return result;
    }
}
