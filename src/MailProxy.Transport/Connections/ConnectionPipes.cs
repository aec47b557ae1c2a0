namespace MailProxy.Transport.Connections;

/// <summary>The pipes of a connection's <c>Transport</c>. The pipes hold no buffer while they wait for data.</summary>
internal sealed class ConnectionPipes : IDuplexPipe
{
    // The size of the buffer for a read, in octets. A typical message fits into this buffer.
    private const int ReadOctets = 16 * 1024;

    private static readonly StreamPipeReaderOptions ReaderOptions = new(bufferSize: ReadOctets, leaveOpen: true, useZeroByteReads: true);

    private readonly Action _detach;

    public ConnectionPipes(MailConnection connection, Stream stream)
    {
        var sendSide = new SendSide(connection, stream);
        _detach = sendSide.Detach;
        Input = PipeReader.Create(stream, ReaderOptions);
        Output = PipeWriter.Create(sendSide);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>
    /// Returns all octets that were received but not consumed. Release the octets with <c>Input.AdvanceTo</c>. <c>Input.TryRead</c> alone would miss octets
    /// that a reader has examined but not consumed. An attacker may have sent such octets right after STARTTLS.
    /// </summary>
    public bool TryTakeReadAhead(out ReadResult result)
    {
        Input.CancelPendingRead();
        return Input.TryRead(out result) && !result.Buffer.IsEmpty;
    }

    /// <summary>Frees the buffers of these pipes, before new pipes replace them. The connection stays open. Flush the output first.</summary>
    public async ValueTask RetireAsync()
    {
        _detach();
        await Output.CompleteAsync();
        await Input.CompleteAsync();
    }
}
