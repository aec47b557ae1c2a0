using System.IO.Pipelines;
using MailProxy.Protocols.Lines;

namespace MailProxy.Store.Imap.Session;

/// <summary>
/// The connection to the client. Every read and every write has a time limit. Throws <see cref="ConnectionAbortedException"/> when the client is gone, and <see
/// cref="OperationCanceledException"/> when the client is too slow.
/// </summary>
internal sealed class ImapConnection : IDisposable
{
    // RFC 7162 4 recommends 8,192 octets for a line, but mbsync and phones send lists of UIDs that are ten times as long. The limit for literals is small,
    // because they hold only names and search strings. It does not apply to the message of an APPEND, which is not buffered.
    private static readonly ImapReadLimits Limits = new(Line: 65_536, Literal: 8_192, Total: 131_072, Literals: 64);

    // Buffered output is sent when it has this many octets: half of what a pipe holds before it blocks the writer.
    private const int FlushThreshold = 32_768;

    private readonly ConnectionContext _connection;
    private readonly TimeSpan _stallLimit;
    private readonly CancellationTokenSource _readDeadline;
    private readonly CancellationTokenSource _writeDeadline;
    private readonly CancellationTokenSource _read;
    private readonly CancellationTokenSource _write;
    private DeflateLayer? _deflate;

    /// <summary>If the token is cancelled, reads end but writes continue, so that the current command gets its response.</summary>
    public ImapConnection(ConnectionContext connection, TimeSpan stallLimit, TimeProvider time, CancellationToken stop)
    {
        _connection = connection;
        _stallLimit = stallLimit;
        _readDeadline = new(Timeout.InfiniteTimeSpan, time);
        _writeDeadline = new(Timeout.InfiniteTimeSpan, time);
        _read = CancellationTokenSource.CreateLinkedTokenSource(stop, connection.ConnectionClosed, _readDeadline.Token);
        _write = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed, _writeDeadline.Token);
    }

    public ConnectionContext Connection => _connection;

    /// <summary>The writer to the client. Do not keep this writer, because a TLS upgrade replaces it.</summary>
    public PipeWriter Output => (_deflate ?? _connection.Transport).Output;

    public bool IsCompressed => _deflate is not null;

    /// <summary>A token that is cancelled when the client is gone.</summary>
    public CancellationToken Disconnected => _write.Token;

    /// <summary>True while a FETCH response is only partly sent. Nothing else may be sent during this time.</summary>
    public bool IsMidResponse { get; set; }

    private PipeReader Input => (_deflate ?? _connection.Transport).Input;

    public void Compress() => _deflate = new(_connection.Transport);

    /// <summary>Reads the next command. Sends "+" whenever the client waits for permission to send a literal.</summary>
    public ValueTask<ImapInput> ReadCommandAsync(TimeSpan limit) => ReadFrameAsync(limit, isRest: false);

    /// <summary>
    /// Reads what follows a long literal, up to the command's end or the next long literal. The text is returned in <c>Command.Arguments</c> of the result.
    /// </summary>
    public ValueTask<ImapInput> ReadRestAsync() => ReadFrameAsync(_stallLimit, isRest: true);

    /// <summary>Reads a line without its CRLF. Returns null if the line is malformed or too long, or if the client closed the connection.</summary>
    public async ValueTask<byte[]?> ReadLineAsync(int limit, TimeSpan within)
    {
        while (true)
        {
            var result = await ReadAsync(within);
            var buffer = result.Buffer;
            var status = LineReader.TryReadLine(buffer, limit, out var line, out var end);
            var octets = status == ReadStatus.Done ? line.ToArray() : null;
            if (status == ReadStatus.NeedMore && !result.IsCompleted)
            {
                Input.AdvanceTo(buffer.Start, buffer.End);
                continue;
            }

            Input.AdvanceTo(status is ReadStatus.Done or ReadStatus.Malformed ? end : buffer.End);
            return octets;
        }
    }

    /// <summary>Passes the octets of a literal to a callback as they arrive.</summary>
    public async ValueTask ReadLiteralAsync(PendingLiteral literal, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> take)
    {
        for (var left = literal.Size; left > 0;)
        {
            var result = await ReadAsync(_stallLimit);
            var here = result.Buffer.Slice(0, Math.Min(left, result.Buffer.Length));
            foreach (var part in here)
            {
                await take(part, Disconnected);
            }

            left -= here.Length;
            Input.AdvanceTo(here.End);
            if (left > 0 && result.IsCompleted)
            {
                throw new ConnectionAbortedException("The client closed within a literal.");
            }
        }
    }

    /// <summary>Waits until there is input, but does not read it. The wait also ends when the client closes the connection.</summary>
    public async Task<bool> WaitForInputAsync(TimeSpan limit)
    {
        var result = await ReadAsync(limit);
        Input.AdvanceTo(result.Buffer.Start, result.Buffer.Start);
        return result.IsCompleted || !result.Buffer.IsEmpty;
    }

    /// <summary>Buffers text, in UTF-8, for the next flush.</summary>
    public void Write(string text) => Encoding.UTF8.GetBytes(text, Output);

    public void Write(ReadOnlySpan<byte> octets) => Output.Write(octets);

    /// <summary>Writes a literal that consists of the given ranges of the stream.</summary>
    public async ValueTask WriteLiteralAsync(Stream content, IReadOnlyList<OctetRange> ranges)
    {
        Write(string.Create(CultureInfo.InvariantCulture, $"{{{ranges.Sum(range => range.Length)}}}\r\n"));
        foreach (var range in ranges)
        {
            if (range.IsBlankLine)
            {
                Write("\r\n"u8[(int)(range.Offset + 2)..][..(int)range.Length]);
            }
            else
            {
                content.Position = range.Offset;
                await CopyAsync(content, range.Length, isBinary: false);
            }
        }
    }

    /// <summary>Writes a literal with the next octets of a stream. A literal that has NUL is marked as binary (RFC 3516 4.3).</summary>
    public async ValueTask WriteBinaryAsync(Stream content, long length, bool hasNul)
    {
        Write(string.Create(CultureInfo.InvariantCulture, $"{(hasNul ? "~" : "")}{{{length}}}\r\n"));
        await CopyAsync(content, length, isBinary: true);
    }

    /// <summary>Sends the buffered output if there is much of it. Call this after each part of a long response.</summary>
    public ValueTask FlushIfFullAsync() => Output.UnflushedBytes > FlushThreshold ? FlushAsync() : ValueTask.CompletedTask;

    public async ValueTask FlushAsync()
    {
        _writeDeadline.CancelAfter(_stallLimit);
        try
        {
            if ((await (_deflate?.FlushAsync(Disconnected) ?? Output.FlushAsync(Disconnected))).IsCompleted)
            {
                throw new ConnectionAbortedException("The client is gone.");
            }
        }
        catch (Exception exception) when (ConnectionFaults.IsDisconnect(exception) && exception is not ConnectionAbortedException)
        {
            throw new ConnectionAbortedException("The client is gone.", exception);
        }
        finally
        {
            _writeDeadline.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    public ValueTask WriteAndFlushAsync(string text)
    {
        Write(text);
        return FlushAsync();
    }

    public void Dispose()
    {
        _deflate?.Dispose();
        _read.Dispose();
        _write.Dispose();
        _readDeadline.Dispose();
        _writeDeadline.Dispose();
    }

    private async ValueTask<ImapInput> ReadFrameAsync(TimeSpan limit, bool isRest)
    {
        var invited = 0;
        while (true)
        {
            var result = await ReadAsync(limit);
            var buffer = result.Buffer;
            var status = ImapCommandReader.TryRead(buffer, Limits, out var frame);
            switch (status)
            {
                case ImapReadStatus.Done or ImapReadStatus.TooLong when isRest && (status == ImapReadStatus.Done || frame.PendingLiteral >= 0):
                    var rest = new ImapCommand("*", "", frame.Bytes.ToArray());
                    Input.AdvanceTo(frame.End);
                    return status == ImapReadStatus.Done
                        ? new(ImapInputKind.Command, Command: rest)
                        : new(ImapInputKind.Streaming, Command: rest, Literal: new(frame.PendingLiteral, frame.PendingIsSynchronizing));
                case ImapReadStatus.Done:
                    var parsed = ImapCommand.TryParse(frame.Bytes, out var command, out var tag);
                    Input.AdvanceTo(frame.End);
                    return parsed == ReadStatus.Done ? new(ImapInputKind.Command, command!.Tag, command) : new(ImapInputKind.Malformed, tag ?? "*");
                case ImapReadStatus.Malformed:
                    _ = ImapCommand.TryParse(buffer.Slice(0, frame.End), out _, out var badTag);
                    Input.AdvanceTo(frame.End);
                    return new(ImapInputKind.Malformed, badTag ?? "*");
                case ImapReadStatus.TooLong:
                    var stopped = StopAtLiteral(frame);
                    Input.AdvanceTo(stopped.Kind == ImapInputKind.TooLong ? buffer.End : frame.End);
                    return stopped;
            }

            Input.AdvanceTo(buffer.Start, buffer.End);
            if (status == ImapReadStatus.NeedLiteral && frame.PendingIsSynchronizing && frame.LiteralCount > invited)
            {
                invited = frame.LiteralCount;
                await WriteAndFlushAsync("+ Ready.\r\n");
            }
            else if (result.IsCompleted)
            {
                return new(ImapInputKind.Closed);
            }
        }
    }

    // Decides what happens to a command whose literal is too long to buffer. APPEND and REPLACE read a long literal later, and all other commands are refused.
    private static ImapInput StopAtLiteral(ImapCommandFrame frame)
    {
        if (frame.PendingLiteral < 0)
        {
            return new(ImapInputKind.TooLong);
        }

        _ = ImapCommand.TryParse(frame.Bytes, out var command, out var tag);
        return command is { Verb: "APPEND" or "REPLACE" or "UID REPLACE" }
            ? new(ImapInputKind.Streaming, command.Tag, command, new(frame.PendingLiteral, frame.PendingIsSynchronizing))
            : new(frame.PendingIsSynchronizing ? ImapInputKind.Refused : ImapInputKind.TooLong, tag ?? "*");
    }

    private async ValueTask<ReadResult> ReadAsync(TimeSpan limit)
    {
        _readDeadline.CancelAfter(limit);
        try
        {
            return await Input.ReadAsync(_read.Token);
        }
        catch (Exception exception) when (ConnectionFaults.IsDisconnect(exception) || exception is InvalidDataException)
        {
            throw new ConnectionAbortedException("The client is gone.", exception);
        }
        finally
        {
            _readDeadline.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    private async ValueTask CopyAsync(Stream content, long length, bool isBinary)
    {
        for (var left = length; left > 0;)
        {
            var memory = Output.GetMemory(16_384);
            var read = await content.ReadAsync(memory[..(int)Math.Min(left, memory.Length)], Disconnected);
            if (read == 0)
            {
                throw new EndOfStreamException("A message became shorter while it was sent.");
            }

            // A literal must not contain NUL (RFC 3501 9, CHAR8). Like Dovecot, the server sends 0x80 instead of NUL.
            memory.Span[..(isBinary ? 0 : read)].Replace((byte)0, (byte)0x80);

            Output.Advance(read);
            left -= read;
            await FlushIfFullAsync();
        }
    }
}

/// <param name="Tag">The tag for the response, or <c>*</c> if the tag could not be read.</param>
/// <param name="Command">The command, if the kind is Command or Streaming.</param>
/// <param name="Literal">The unread message, if the kind is Streaming.</param>
internal readonly record struct ImapInput(ImapInputKind Kind, string Tag = "*", ImapCommand? Command = null, PendingLiteral? Literal = null);

/// <summary>A literal that has not been read yet.</summary>
/// <param name="IsSynchronizing">True if the client waits for <c>+</c> before it sends the literal.</param>
internal sealed record PendingLiteral(long Size, bool IsSynchronizing);

internal enum ImapInputKind
{
    Command,

    /// <summary>An APPEND whose message has not been read yet.</summary>
    Streaming,

    /// <summary>Malformed input, which was skipped.</summary>
    Malformed,

    /// <summary>A synchronizing literal that is too long. The client does not send the literal, because it waits for "+" first.</summary>
    Refused,

    /// <summary>The client is sending a line or literal that is too long. The session must end, because the next command cannot be found.</summary>
    TooLong,

    /// <summary>The client closed the connection.</summary>
    Closed,
}
