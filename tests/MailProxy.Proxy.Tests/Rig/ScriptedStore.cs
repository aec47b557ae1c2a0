using System.Net;
using System.Threading.Channels;
using MailProxy.Testing;
using MailProxy.Transport;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>A store whose connections are handled by the test.</summary>
internal sealed class ScriptedStore : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly List<ConnectionContext> _connections = [];
    private readonly Channel<ConnectionContext> _accepted = Channel.CreateUnbounded<ConnectionContext>();
    private readonly IConnectionListener _listener;
    private readonly Task _accepting;

    private ScriptedStore(IConnectionListener listener)
    {
        _listener = listener;
        _accepting = AcceptAsync();
    }

    public EndPoint EndPoint => _listener.EndPoint;

    public static async Task<ScriptedStore> ListenAsync(IMailTransport transport, EndPoint endPoint) =>
        new(await transport.BindAsync(endPoint, CancellationToken.None));

    /// <summary>The next connection from the proxy.</summary>
    public async Task<DialogueClient> AcceptOneAsync() => new(await _accepted.Reader.ReadAsync().AsTask().WaitAsync(Patience));

    /// <summary>Accepts the next connection without a timeout, for stores that run in the background.</summary>
    public ValueTask<ConnectionContext> AcceptConnectionAsync(CancellationToken cancellationToken) => _accepted.Reader.ReadAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _listener.UnbindAsync();
        await _accepting;
        await _listener.DisposeAsync();
    }

    private async Task AcceptAsync()
    {
        while (await _listener.AcceptAsync() is { } connection)
        {
            // Keep a reference. Otherwise the garbage collector could close the socket in the middle of a test.
            _connections.Add(connection);
            await _accepted.Writer.WriteAsync(connection);
        }
    }
}
