using System.IO.Pipelines;

namespace MailProxy.Proxy.Milter;

/// <summary>Sends packets to a milter, and reads the milter's packets. Every error is thrown as a <see cref="MilterException"/>.</summary>
internal sealed class MilterConnection(Stream stream, TimeProvider time) : IAsyncDisposable
{
    // The maximum length of a packet in bytes. The largest MILTER_MAX_DATA_SIZE of libmilter is 1 MiB.
    private const int PacketLimit = 1024 * 1024;

    private readonly PipeReader _input = PipeReader.Create(stream);
    private readonly ArrayBufferWriter<byte> _output = new();

    public IBufferWriter<byte> Output => _output;

    /// <summary>
    /// The total time that all milters may take for the current message. Null while no message is being checked. Each reply must arrive before this time runs
    /// out, even if the time limit for one reply is longer.
    /// </summary>
    public MilterBudget? Budget { get; set; }

    public async ValueTask FlushAsync(TimeSpan limit)
    {
        if (_output.WrittenCount == 0)
        {
            return;
        }

        using var deadline = new CancellationTokenSource(limit, time);
        await using var shared = EndWithBudget(deadline);
        try
        {
            await stream.WriteAsync(_output.WrittenMemory, deadline.Token);
            _output.ResetWrittenCount();
        }
        catch (Exception exception) when (IsNetworkError(exception))
        {
            throw Fault(exception, limit);
        }
    }

    public async ValueTask<MilterPacket> AskAsync(TimeSpan limit)
    {
        await FlushAsync(limit);
        using var deadline = new CancellationTokenSource(limit, time);
        await using var shared = EndWithBudget(deadline);
        try
        {
            while (true)
            {
                var result = await _input.ReadAsync(deadline.Token);
                var status = MilterPacket.TryRead(result.Buffer, PacketLimit, out var packet, out var end);
                _input.AdvanceTo(status == ReadStatus.Done ? end : result.Buffer.Start, status == ReadStatus.Done ? end : result.Buffer.End);
                switch (status)
                {
                    case ReadStatus.Done:
                        return packet;
                    case ReadStatus.NeedMore when !result.IsCompleted:
                        break;
                    default:
                        throw new MilterException(status == ReadStatus.NeedMore ? "it closed the connection" : $"it sent a packet that is {status}");
                }
            }
        }
        catch (Exception exception) when (IsNetworkError(exception))
        {
            throw Fault(exception, limit);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _input.CompleteAsync();
        await stream.DisposeAsync();
    }

    public static bool IsNetworkError(Exception exception) =>
        exception is IOException or SocketException or OperationCanceledException or ObjectDisposedException;

    public static MilterException Failed(Exception exception, TimeSpan limit) => new(
        exception is OperationCanceledException ? $"no answer within {limit.TotalSeconds:0.#} s" : exception.InnerException?.Message ?? exception.Message,
        exception);

    private static MilterException IsOver(MilterBudget budget, Exception? inner) => new(
        $"no time is left: all milters together have {budget.All.TotalSeconds:0.#} s for a message (Milter:{nameof(MilterOptions.MessageTimeout)})", inner);

    private MilterException Fault(Exception exception, TimeSpan limit) =>
        exception is OperationCanceledException && Budget is { Over.IsCancellationRequested: true } ? IsOver(Budget, exception) : Failed(exception, limit);

    private CancellationTokenRegistration EndWithBudget(CancellationTokenSource deadline) => Budget is { Over.IsCancellationRequested: true }
        ? throw IsOver(Budget, null)
        : Budget?.Over.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), deadline) ?? default;
}
