using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using MailProxy.Protocols;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>A connection to a store after the login. Every method throws <see cref="MoveException"/> if the store closes it, or is silent for too long.</summary>
internal sealed class StoreWire(ConnectionContext connection, TimeProvider time) : IAsyncDisposable
{
    // A store may have to index a large folder before it answers.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan GoodbyeLimit = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _silence = new(Timeout.InfiniteTimeSpan, time);
    private bool _isBroken;

    public bool IsBroken => _isBroken;

    public delegate ReadStatus Reader<T>(in ReadOnlySequence<byte> buffer, out T? value, out SequencePosition end);

    /// <param name="text">One character for each octet.</param>
    public Task WriteAsync(string text, CancellationToken stop) => WriteAsync(Encoding.Latin1.GetBytes(text), stop);

    public Task WriteAsync(ReadOnlyMemory<byte> octets, CancellationToken stop) =>
        GuardAsync(cancel => connection.Transport.Output.WriteAsync(octets, cancel), stop);

    public ValueTask<T> ReadAsync<T>(Reader<T> reader, CancellationToken stop) => ReadUntilAsync(reader, static _ => true, stop);

    /// <summary>Reads one response after the other, and returns the last. A long list so costs one read for each buffer.</summary>
    /// <param name="take">Gets each response, and returns true for the last.</param>
    public async ValueTask<T> ReadUntilAsync<T>(Reader<T> reader, Func<T, bool> take, CancellationToken stop)
    {
        while (true)
        {
            var read = await NextAsync(stop);
            var status = TakeFrom(read.Buffer, reader, take, out var last);
            if (status == ReadStatus.Done)
            {
                return last!;
            }

            if (status != ReadStatus.NeedMore || read.IsCompleted)
            {
                _isBroken = true;
                throw new MoveException(status == ReadStatus.NeedMore ? "the store closed the connection" : "the store sent a malformed response");
            }
        }
    }

    /// <summary>Returns a line without its end, with one character for each octet.</summary>
    public ValueTask<string> ReadLineAsync(CancellationToken stop) => ReadAsync<string>(TryReadLine, stop);

    /// <inheritdoc cref="ReadUntilAsync"/>
    public ValueTask<string> ReadLinesAsync(Func<string, bool> take, CancellationToken stop) => ReadUntilAsync(TryReadLine, take, stop);

    /// <summary>Passes on the next octets as they arrive.</summary>
    public async Task CopyAsync(long count, Stream target, CancellationToken stop)
    {
        while (count > 0)
        {
            var read = await NextAsync(stop);
            var pieces = read.Buffer.Slice(0, Math.Min(count, read.Buffer.Length));
            _isBroken = true;
            foreach (var piece in pieces)
            {
                await target.WriteAsync(piece, stop);
            }

            count -= pieces.Length;
            connection.Transport.Input.AdvanceTo(pieces.End);
            _isBroken = count > 0 && read.IsCompleted ? throw new MoveException("the store closed the connection") : false;
        }
    }

    /// <summary>Waits for the answer, so that the store has closed the folders before a copy begins. A store that has gone needs no goodbye.</summary>
    public async ValueTask CloseAsync(Func<CancellationToken, Task> goodbye)
    {
        using var limit = new CancellationTokenSource(GoodbyeLimit, time);
        await (_isBroken ? Task.CompletedTask : goodbye(limit.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await DisposeAsync();
    }

    public ValueTask DisposeAsync()
    {
        _silence.Dispose();
        connection.Abort();
        return connection.DisposeAsync();
    }

    private static ReadStatus TryReadLine(in ReadOnlySequence<byte> buffer, out string? line, out SequencePosition end)
    {
        const int MaxLine = 1024 * 1024;
        var at = buffer.PositionOf((byte)'\n');
        (line, end) = at is null ? (null, buffer.Start) : (Encoding.Latin1.GetString(buffer.Slice(0, at.Value)).TrimEnd('\r'), buffer.GetPosition(1, at.Value));
        return at is not null ? ReadStatus.Done : buffer.Length > MaxLine ? ReadStatus.Malformed : ReadStatus.NeedMore;
    }

    private ReadStatus TakeFrom<T>(ReadOnlySequence<byte> buffer, Reader<T> reader, Func<T, bool> take, out T? last)
    {
        var status = ReadStatus.Done;
        try
        {
            do
            {
                status = reader(buffer, out last, out var end);
                if (status == ReadStatus.Done)
                {
                    buffer = buffer.Slice(end);
                }
            }
            while (status == ReadStatus.Done && !take(last!));
            return status;
        }
        finally
        {
            connection.Transport.Input.AdvanceTo(buffer.Start, status == ReadStatus.Done ? buffer.Start : buffer.End);
        }
    }

    private async ValueTask<ReadResult> NextAsync(CancellationToken stop) => await GuardAsync(connection.Transport.Input.ReadAsync, stop);

    private async Task<T> GuardAsync<T>(Func<CancellationToken, ValueTask<T>> work, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_silence.Token, stop);
        try
        {
            var working = work(either.Token);
            if (working.IsCompleted)
            {
                return await working;
            }

            _silence.CancelAfter(Patience);
            var result = await working;
            _silence.CancelAfter(Timeout.InfiniteTimeSpan);
            return result;
        }
        catch (Exception exception) when (exception is IOException or SocketException or OperationCanceledException)
        {
            _isBroken = true;
            stop.ThrowIfCancellationRequested();
            throw new MoveException(_silence.IsCancellationRequested ? $"the store did not answer for {Patience.TotalSeconds:0} s" : exception.Message, exception);
        }
    }
}
