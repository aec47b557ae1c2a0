using System.IO.Pipelines;
using MailProxy.Protocols.Lines;
using MailProxy.Transport.Connections;

namespace MailProxy.Store.Serving;

/// <summary>
/// A connection to a client of a line-based protocol. Replies are buffered while pipelined commands are waiting. Buffered replies are sent before the server
/// waits for input (RFC 2920, RFC 2449 6.8). Errors of clients are returned as a status, and not as exceptions. Every wait has a time limit.
/// </summary>
/// <param name="connection">The connection. Do not keep its pipes in a field, because STARTTLS replaces them.</param>
/// <param name="writeLimit">How long the server waits for the client to accept output.</param>
internal sealed class LineConnection(ConnectionContext connection, TimeSpan writeLimit, TimeProvider time) : IDisposable
{
    // The limit for buffered replies, in octets. Above it, the replies are sent even if commands are waiting, so that no client can fill the memory.
    private const int UnsentLimit = 32 * 1024;

    private readonly WaitLimit _reading = new(time);
    private readonly WaitLimit _writing = new(time);
    private bool _isBroken;

    public ConnectionContext Connection => connection;

    /// <summary>The connection's TLS feature, which exists even before TLS starts. Null if the connection does not support TLS.</summary>
    public ITlsFeature? Tls => connection.Tls();

    /// <summary>The number of octets sent to the client.</summary>
    public long Sent { get; private set; }

    /// <summary>The client's address in the form that log lines show.</summary>
    public string Name => field ??= connection.RemoteEndPoint?.ToString() ?? "?";

    /// <summary>The writer for pieces of content. Call <see cref="FlushAsync"/> after each piece.</summary>
    public PipeWriter Output => connection.Transport.Output;

    private PipeReader Input => connection.Transport.Input;

    /// <summary>Buffers text for the next flush.</summary>
    public void Write(string text) => Sent += Encoding.UTF8.GetBytes(text, Output);

    /// <summary>
    /// Moves this connection's work to another thread. Call this method before waiting for the disk, because other connections share the current thread. The
    /// next <c>ReadLineAsync</c> returns to the shared thread.
    /// </summary>
    public ValueTask LeaveHomeAsync() => connection.LeaveHomeAsync();

    /// <summary>Reads the next line that ends in CRLF.</summary>
    public ValueTask<LineRead> ReadLineAsync(int limit, TimeSpan idle, CancellationToken stop) => ReadLineAsync(limit, idle, null, stop);

    /// <summary>Reads the next line. If no line is waiting, the buffered replies are sent first.</summary>
    /// <param name="limit">The maximum length of the line in octets, with its CRLF.</param>
    /// <param name="idle">How long the client is allowed to be silent.</param>
    /// <param name="stop">If this token is cancelled, the wait ends with <see cref="LineReadStatus.Stopping"/>.</param>
    /// <param name="framing">
    /// An optional parser for a protocol whose lines can contain literals. The parser applies its own length limit, and keeps the parsed line for the caller.
    /// </param>
    public async ValueTask<LineRead> ReadLineAsync(int limit, TimeSpan idle, LineFraming? framing, CancellationToken stop)
    {
        if (stop.IsCancellationRequested)
        {
            return new(LineReadStatus.Stopping, []);
        }

        await connection.ReturnHomeAsync();
        try
        {
            while (true)
            {
                // If another command is already waiting, it is served first. The replies to earlier commands stay in the buffer.
                var isThere = Input.TryRead(out var result);
                if (isThere && Output.UnflushedBytes > UnsentLimit)
                {
                    Input.AdvanceTo(result.Buffer.Start);
                    isThere = false;
                }

                if (!isThere)
                {
                    _reading.Start(idle, stop);
                    if (!await FlushAsync())
                    {
                        return new(LineReadStatus.Closed, []);
                    }

                    result = await Input.ReadAsync(_reading.Token);
                }

                if (TakeLine(result, limit, framing) is { } read)
                {
                    return read;
                }
            }
        }
        catch (Exception exception) when (ConnectionFaults.IsDisconnect(exception) || exception is OperationCanceledException)
        {
            return new(
                stop.IsCancellationRequested ? LineReadStatus.Stopping : _reading.Token.IsCancellationRequested ? LineReadStatus.Idle : LineReadStatus.Closed,
                []);
        }
        finally
        {
            _reading.End();
        }
    }

    /// <summary>
    /// Reads the next piece of a message. After using the piece, call <see cref="Advance"/>. Returns null if the client disconnected or was silent for too
    /// long.
    /// </summary>
    public async ValueTask<ReadOnlySequence<byte>?> ReadPieceAsync(TimeSpan idle)
    {
        try
        {
            if (!Input.TryRead(out var result))
            {
                _reading.Start(idle);
                if (!await FlushAsync())
                {
                    return null;
                }

                result = await Input.ReadAsync(_reading.Token);
            }

            return result.Buffer.IsEmpty ? null : result.Buffer;
        }
        catch (Exception exception) when (ConnectionFaults.IsDisconnect(exception) || exception is OperationCanceledException)
        {
            return null;
        }
        finally
        {
            _reading.End();
        }
    }

    public void Advance(SequencePosition consumed) => Input.AdvanceTo(consumed);

    /// <summary>Sends buffered output. If the client is gone or does not read in time, closes the connection and returns false.</summary>
    public async ValueTask<bool> FlushAsync()
    {
        if (_isBroken)
        {
            return false;
        }

        try
        {
            var flushing = Output.FlushAsync(_writing.Token);
            if (!flushing.IsCompleted)
            {
                _writing.Start(writeLimit);
            }

            _isBroken = (await flushing).IsCompleted;
        }
        catch (Exception exception) when (ConnectionFaults.IsDisconnect(exception) || exception is OperationCanceledException)
        {
            _isBroken = true;
        }
        finally
        {
            _writing.End();
        }

        if (_isBroken)
        {
            connection.Abort();
        }

        return !_isBroken;
    }

    /// <summary>Sends the positive reply to STARTTLS and starts TLS. Returns null on success, otherwise the reason why the session must end.</summary>
    public async ValueTask<string?> StartTlsAsync(ServerTls tls, TimeSpan limit)
    {
        if (!await FlushAsync())
        {
            return "client";
        }

        var outcome = await StartTls.RunAsync(connection, tls, limit, time, CancellationToken.None);
        return outcome == TlsOutcome.Done ? null : $"TLS {outcome}";
    }

    /// <summary>Counts octets that were written to <see cref="Output"/> directly.</summary>
    public void CountSent(long octets) => Sent += octets;

    public void Dispose()
    {
        _reading.Dispose();
        _writing.Dispose();
    }

    private LineRead? TakeLine(ReadResult result, int limit, LineFraming? framing)
    {
        var buffer = result.Buffer;
        var line = ReadOnlySequence<byte>.Empty;
        switch (framing is null ? LineReader.TryReadLine(buffer, limit, out line, out var end) : framing(buffer, out end))
        {
            case ReadStatus.Done:
                var octets = line.ToArray();
                Input.AdvanceTo(end);
                return new(LineReadStatus.Done, octets);
            case ReadStatus.Malformed:
                Input.AdvanceTo(end);
                return new(LineReadStatus.Malformed, []);
            case ReadStatus.TooLong:
                Input.AdvanceTo(buffer.End);
                return new(LineReadStatus.TooLong, []);
            case ReadStatus.NeedMore when result.IsCompleted:
                Input.AdvanceTo(buffer.End);
                return new(LineReadStatus.Closed, []);
            default:
                Input.AdvanceTo(buffer.Start, buffer.End);
                return null;
        }
    }
}

/// <param name="Line">The line without its CRLF, if the status is Done.</param>
internal readonly record struct LineRead(LineReadStatus Status, byte[] Line);

internal enum LineReadStatus
{
    Done,

    /// <summary>The line was invalid and was skipped.</summary>
    Malformed,

    /// <summary>The line is too long. The session must end, because the next line cannot be found.</summary>
    TooLong,

    Closed,

    Idle,

    Stopping,
}

/// <summary>Finds the end of the first line in a buffer.</summary>
internal delegate ReadStatus LineFraming(in ReadOnlySequence<byte> buffer, out SequencePosition end);
