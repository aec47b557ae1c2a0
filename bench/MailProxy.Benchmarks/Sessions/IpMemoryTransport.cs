using System.Net;
using MailProxy.Transport;
using MailProxy.Transport.Memory;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Benchmarks.Sessions;

/// <summary>The transport in memory, for a node whose configuration has IP addresses. Each client gets an address of its own.</summary>
internal sealed class IpMemoryTransport : IMailTransport
{
    private readonly MemoryTransport _memory = new();

    public string Name => _memory.Name;

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await _memory.BindAsync(new MemoryEndPoint($"{endpoint}"), cancellationToken), endpoint);

    public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        _memory.ConnectAsync(new MemoryEndPoint($"{endpoint}"), cancellationToken);

    private sealed class Listener(IConnectionListener inner, EndPoint endPoint) : IConnectionListener
    {
        private int _clients;

        public EndPoint EndPoint => endPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            var connection = await inner.AcceptAsync(cancellationToken);
            if (connection is not null)
            {
                var number = ++_clients;
                connection.LocalEndPoint = endPoint;
                connection.RemoteEndPoint = new IPEndPoint(new IPAddress([10, (byte)(number >> 16), (byte)(number >> 8), (byte)number]), 50_000);
            }

            return connection;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
