using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;

namespace MailProxy.EndToEnd.Tests.Mistakes;

/// <summary>Relays before the servers' ports. They can stall one connection, or cut a server off.</summary>
internal sealed class RelayedNetwork : IAsyncDisposable
{
    private readonly ConcurrentBag<Relay> _relays = [];
    private readonly ConcurrentBag<Task> _accepting = [];
    private readonly ConcurrentDictionary<RelayedConnection, Task> _connections = [];
    private readonly Lock _lock = new();
    private Service? _nextStall;
    private int _writesLeft;

    public bool HasStall => _connections.Keys.Any(connection => connection.IsStalled);

    /// <summary>True from <see cref="PrepareStall"/> until a connection has stalled.</summary>
    public bool IsStallPending => _nextStall is not null;

    /// <summary>Returns the port of a new relay to a port on loopback.</summary>
    /// <param name="service">Null if its connections never stall.</param>
    public int Add(object server, Service? service, int target)
    {
        var relay = new Relay(server, service, HeldPort.Take(), target);
        _relays.Add(relay);
        Listen(relay);
        return relay.Port;
    }

    /// <summary>After so many writes to a service, the next connection that writes stalls. Null cancels that.</summary>
    public void PrepareStall(Service? service, int writes = 0)
    {
        lock (_lock)
        {
            (_nextStall, _writesLeft) = (service, writes);
        }
    }

    /// <summary>Returns the stalled connections, which go on now.</summary>
    public IReadOnlyList<RelayedConnection> Wake()
    {
        var stalled = _connections.Keys.Where(connection => connection.IsStalled).ToList();
        stalled.ForEach(connection => connection.Wake());
        return stalled;
    }

    public void Disconnect(object server)
    {
        foreach (var relay in _relays.Where(relay => relay.Server == server))
        {
            relay.Listener!.Dispose();
        }

        foreach (var connection in _connections.Keys.Where(connection => connection.Server == server))
        {
            connection.Dispose();
        }
    }

    public void Connect(object server)
    {
        foreach (var relay in _relays.Where(relay => relay.Server == server))
        {
            Listen(relay);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var relay in _relays)
        {
            relay.Listener!.Dispose();
        }

        await Task.WhenAll(_accepting);
        foreach (var connection in _connections.Keys)
        {
            connection.Dispose();
        }

        await Task.WhenAll(_connections.Values);
    }

    private void Listen(Relay relay)
    {
        relay.Listener = new(IPAddress.Loopback, relay.Port);
        relay.Listener.Start();
        _accepting.Add(AcceptAsync(relay, relay.Listener));
    }

    private async Task AcceptAsync(Relay relay, TcpListener listener)
    {
        try
        {
            while (true)
            {
                var client = await listener.AcceptSocketAsync();
                var connection = new RelayedConnection(relay.Server, client, () => StallsNow(relay.Service));
                _connections[connection] = connection.RunAsync(relay.Target);
            }
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // The listener is closed.
        }
    }

    private bool StallsNow(Service? service)
    {
        lock (_lock)
        {
            if (service is null || service != _nextStall || _writesLeft-- > 0)
            {
                return false;
            }

            _nextStall = null;
            return true;
        }
    }

    private sealed record Relay(object Server, Service? Service, int Port, int Target)
    {
        public TcpListener? Listener { get; set; }
    }
}
