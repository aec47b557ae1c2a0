using System.IO.Pipelines;

namespace MailProxy.Http.Hosting;

/// <summary>
/// Adapts a connection's output to Kestrel. If the client is gone, the transport's flush throws an exception, which Kestrel would log as an error. This class
/// returns a flush result with <c>IsCompleted</c> set instead.
/// </summary>
internal sealed class ResponseWriter(PipeWriter output) : PipeWriter
{
    // YARP copies 64 KiB at a time. Together with the headers, that fits into this buffer.
    private const int LargeBuffer = 66 * 1024;

    private static readonly FlushResult Gone = new(isCanceled: false, isCompleted: true);

    private int _written;
    private int _lastFlush;

    public override bool CanGetUnflushedBytes => output.CanGetUnflushedBytes;

    public override long UnflushedBytes => output.UnflushedBytes;

    public override Memory<byte> GetMemory(int sizeHint = 0) => output.GetMemory(Room(sizeHint));

    public override Span<byte> GetSpan(int sizeHint = 0) => output.GetSpan(Room(sizeHint));

    public override void Advance(int bytes)
    {
        output.Advance(bytes);
        _written += bytes;
    }

    public override void CancelPendingFlush() => output.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => output.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => output.CompleteAsync(exception);

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        (_lastFlush, _written) = (_written, 0);
        var flushing = output.FlushAsync(cancellationToken);
        return flushing.IsCompletedSuccessfully ? flushing : WaitAsync(flushing);
    }

    // After a large flush, a large download is probably running. Ask for a large buffer right away, so that the buffer need not be grown and copied repeatedly.
    private int Room(int sizeHint) => _written == 0 && _lastFlush > LargeBuffer / 4 ? Math.Max(sizeHint, LargeBuffer) : sizeHint;

    private static async ValueTask<FlushResult> WaitAsync(ValueTask<FlushResult> flushing)
    {
        try
        {
            return await flushing;
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException or Microsoft.AspNetCore.Connections.ConnectionAbortedException)
        {
            return Gone;
        }
    }
}
