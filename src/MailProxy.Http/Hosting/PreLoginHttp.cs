using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using MailProxy.Transport.PreLogin;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace MailProxy.Http.Hosting;

/// <summary>
/// The decrypted input of a connection. Until its client has logged in, this tells the budget what Kestrel holds for it. Kestrel gives no figures, so they
/// are estimated from what it has read, and never shrink: it keeps headers and streams for further requests.
/// </summary>
internal sealed class PreLoginHttp(ConnectionContext connection, PipeReader input, PreLoginCharge charge) : PipeReader, IEvictable
{
    private const int ConnectionBytes = 16 * 1024;
    private const int RequestBytes = 16 * 1024;

    // With .NET's sockets, an answer that the client does not read stays in Kestrel's pipe, behind earlier ones.
    private const int PipeBytes = 160 * 1024;

    private const int Http2Bytes = 48 * 1024;

    // In HTTP/2, a few octets can stand for the largest headers. So a stream counts as that until its request runs. Kestrel keeps it after the request, too.
    private const int WaitingStreamBytes = RequestBytes + (KestrelHost.MaxHeaderBytes * sizeof(char));
    private const int MostStreams = 100;

    // Headers become strings of two bytes a character, beside the buffers that they came in.
    private const int BytesPerOctet = 3;

    // Kestrel keeps no more than the headers of a request and a small body, or with HTTP/2, the connection's window of 1 MB.
    private const int MostKept = 128 * 1024;
    private const int MostKeptInHttp2 = 512 * 1024;

    private static readonly byte[] Unavailable = "HTTP/1.1 503 Service Unavailable\r\nRetry-After: 10\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"u8.ToArray();

    private readonly Http2Streams? _http2 = IsHttp2(connection) ? new() : null;
    private readonly Lock _gate = new();
    private ReadOnlySequence<byte> _buffer;
    private long _consumed;
    private long _unconsumed;
    private long _ofRequests;
    private long _ofEndedStreams;
    private long _most;
    private int _waitingStreams;

    private bool HasUnfinishedRequest => _http2 is null && _ofRequests == 0 && _consumed + _unconsumed > 0;

    /// <summary>Runs behind TLS.</summary>
    public static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var (charge, original) = (connection.Features.Get<PreLoginCharge>()!, connection.Transport);
        var http = new PreLoginHttp(connection, original.Input, charge);
        connection.Features.Set(http);
        connection.Transport = new ConnectionPipes(http, original.Output);
        charge.Tell(http);
        http.Lend(default);
        try
        {
            await next(connection);
            if (charge.IsEvicted && http.HasUnfinishedRequest)
            {
                await TrySendAsync(original.Output, Unavailable);
            }
        }
        finally
        {
            connection.Transport = original;
        }
    }

    /// <summary>Runs before all other middleware.</summary>
    public static Task InvokeAsync(HttpContext context, RequestDelegate next) =>
        context.Features.Get<PreLoginHttp>() is { IsCounted: true } http ? http.CountAsync(context, next) : next(context);

    /// <summary>Takes the request's connection out of the budget.</summary>
    public static void LoggedIn(HttpContext context) => context.Features.Get<PreLoginCharge>()?.Dispose();

    private bool IsCounted => charge.IsCounted;

    // Between requests, Kestrel ends the connection when a read fails; with HTTP/2, it says GOAWAY. The answer to a request must not be cut in silence.
    public void OnEvicted()
    {
        if (Volatile.Read(ref _ofRequests) > 0)
        {
            connection.Abort();
        }
        else
        {
            input.CancelPendingRead();
        }
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        IsCounted ? ReadCountedAsync(cancellationToken) : input.ReadAsync(cancellationToken);

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = input.TryRead(out result);
        if (hasRead && IsCounted)
        {
            Lend(result.Buffer);
        }

        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (!_buffer.IsEmpty)
        {
            var length = _buffer.Slice(0, consumed).Length;
            lock (_gate)
            {
                _consumed += length;
                _unconsumed -= length;
            }

            _buffer = default;
        }

        input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    private static bool IsHttp2(ConnectionContext connection) =>
        connection.Features.Get<ITlsApplicationProtocolFeature>() is { } tls && tls.ApplicationProtocol.Span.SequenceEqual("h2"u8);

    private static async Task TrySendAsync(PipeWriter output, byte[] octets)
    {
        try
        {
            await output.WriteAsync(octets);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The client has gone, or the budget has aborted the connection.
        }
    }

    private static long SizeOf(HttpRequest request)
    {
        long characters = request.Path.Value?.Length + request.QueryString.Value?.Length ?? 0;
        foreach (var (name, values) in request.Headers)
        {
            characters += name.Length + values.Sum(static value => value?.Length ?? 0);
        }

        return RequestBytes + (characters * sizeof(char));
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadCountedAsync(CancellationToken cancellationToken)
    {
        ThrowIfEvicted();
        var result = await input.ReadAsync(cancellationToken);
        Lend(result.Buffer);
        ThrowIfEvicted();
        return result;
    }

    private void ThrowIfEvicted()
    {
        if (charge.IsEvicted && IsCounted)
        {
            throw new IOException("The connection is evicted.");
        }
    }

    private async Task CountAsync(HttpContext context, RequestDelegate next)
    {
        var hasPipe = _http2 is null && connection.Features.Get<IConnectionSocketFeature>() is not null;
        var size = SizeOf(context.Request) + (hasPipe ? PipeBytes : 0);
        lock (_gate)
        {
            _ofRequests += size;
            _waitingStreams = Math.Max(0, _waitingStreams - 1);
            Charge();
        }

        try
        {
            await next(context);
        }
        finally
        {
            lock (_gate)
            {
                _ofRequests -= size;
                _ofEndedStreams = _http2 is null ? 0 : Math.Min(_ofEndedStreams + size, MostStreams * WaitingStreamBytes);
                _consumed = _ofRequests == 0 ? 0 : _consumed;
            }

            charge.Renew();
        }
    }

    // Counts the octets before Kestrel gets them.
    private void Lend(ReadOnlySequence<byte> buffer)
    {
        _buffer = buffer;
        lock (_gate)
        {
            var streams = _http2?.Count(buffer.Slice(_unconsumed)) ?? 0;
            _waitingStreams = Math.Min(_waitingStreams + streams, MostStreams);
            _unconsumed = buffer.Length;
            Charge();
        }
    }

    private void Charge()
    {
        var (own, mostKept) = _http2 is null ? (ConnectionBytes, MostKept) : (Http2Bytes, MostKeptInHttp2);
        var kept = Math.Min(_consumed, mostKept) + _unconsumed;
        _most = Math.Max(_most, own + (kept * BytesPerOctet) + _ofRequests + _ofEndedStreams);
        charge.Set(MemoryUse.Http, _most + (_waitingStreams * WaitingStreamBytes));
    }
}
