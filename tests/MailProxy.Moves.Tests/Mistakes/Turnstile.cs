using System.IO.Pipelines;
using MailProxy.Moves.ForeignStores;
using MailProxy.Transport;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Moves.Tests.Mistakes;

/// <summary>
/// Each request of one command passes here. While it is closed, requests wait, and ignore their cancellation.
/// So a command whose turnstile stays closed is dead, and cleans nothing up.
/// </summary>
internal sealed class Turnstile
{
    private TaskCompletionSource? _opened;
    private int _passed;

    /// <summary>It closes before the request with this number. Reads of Consul are not counted.</summary>
    public int ClosesAt { get; set; } = -1;

    public bool IsClosed => _opened is not null;

    public void Close() => _opened ??= new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Open()
    {
        _opened?.SetResult();
        _opened = null;
    }

    public HttpMessageHandler Before(HttpMessageHandler server) => new Http(this, server);

    public IMailTransport BeforeMail(IMailTransport network) => new Mail(this, network);

    private async Task PassAsync(bool counts)
    {
        // Commands that run side by side take turns.
        await Task.Yield();
        if (counts && _passed++ == ClosesAt)
        {
            Close();
        }

        while (_opened is not null)
        {
            await _opened.Task;
        }
    }

    private sealed class Http(Turnstile turnstile, HttpMessageHandler server) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await turnstile.PassAsync(counts: server is MemoryNetwork || request.Method != HttpMethod.Get);
            using var line = new HttpMessageInvoker(server, disposeHandler: false);
            return await line.SendAsync(request, cancellationToken);
        }
    }

    private sealed class Mail(Turnstile turnstile, IMailTransport network) : IMailTransport
    {
        public string Name => network.Name;

        public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            var connection = await network.ConnectAsync(endpoint, cancellationToken);
            connection.Transport = new Line(turnstile, connection.Transport);
            return connection;
        }

        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
            network.BindAsync(endpoint, cancellationToken);
    }

    private sealed class Line(Turnstile turnstile, IDuplexPipe server) : PipeWriter, IDuplexPipe
    {
        public PipeReader Input => server.Input;

        public PipeWriter Output => this;

        public override bool CanGetUnflushedBytes => true;

        public override long UnflushedBytes => server.Output.UnflushedBytes;

        public override void Advance(int bytes) => server.Output.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => server.Output.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => server.Output.GetSpan(sizeHint);

        public override void CancelPendingFlush() => server.Output.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => server.Output.Complete(exception);

        public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            await turnstile.PassAsync(counts: true);
            return await server.Output.FlushAsync(cancellationToken);
        }
    }
}
