using System.Net.Sockets;
using MailProxy.Transport;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>
/// Joins movers and stores without a socket. A store answers within the call that sends the request, so the same
/// commands always make the same requests in the same order.
/// </summary>
internal sealed class MemoryNetwork(TimeProvider time) : HttpMessageHandler, IMailTransport
{
    private readonly List<MemoryStore> _stores = [];
    private uint _lastNumber = 1_000;

    /// <summary>Raised before a store carries out a request. A test may change any store then, or stop the command.</summary>
    public event Action<string>? Arriving;

    public string Name => "memory";

    public TimeProvider Time => time;

    /// <summary>Held while a store answers.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Each begins with the store's id: <c>old LIST "" "*"</c>, <c>new doveadm sync</c>, <c>old PUT hold</c>.</summary>
    public List<string> Requests { get; } = [];

    /// <summary>How often a client has sent something, and so had to wait for a store.</summary>
    public int RoundTrips { get; set; }

    /// <summary>For UIDVALIDITY and ids. It stands for clock and chance, and so does not go back with a disk.</summary>
    public uint NextNumber() => Interlocked.Increment(ref _lastNumber);

    /// <summary>Returns the store's address.</summary>
    public string Add(MemoryStore store)
    {
        _stores.Add(store);
        return $"127.0.1.{_stores.Count}";
    }

    public MemoryStore? Reach(string address) => _stores.Find(store => store.Address == address && !store.IsDown);

    /// <summary>Does something once, before the next request that begins with this text.</summary>
    public void Before(string request, Action action)
    {
        Arriving += Look;

        void Look(string arriving)
        {
            if (arriving.StartsWith(request, StringComparison.Ordinal))
            {
                Arriving -= Look;
                action();
            }
        }
    }

    public void Arrive(MemoryStore store, string request, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        Requests.Add($"{store.Id} {request}");
        Arriving?.Invoke(Requests[^1]);
        stop.ThrowIfCancellationRequested();
        if (store.IsDown)
        {
            throw new IOException("Connection reset by peer");
        }
    }

    public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var address = (IPEndPoint)endpoint;
        LineServer server = (Reach(address.Address.ToString()), address.Port) switch
        {
            ({ } store, MemoryStore.ImapPort) => new ImapServer(store),
            ({ } store, MemoryStore.Pop3Port) => new Pop3Server(store),
            ({ } store, MemoryStore.SievePort) => new SieveServer(store),
            _ => throw new SocketException((int)SocketError.ConnectionRefused),
        };
        return server.AcceptAsync();
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("A mover does not listen.");

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var store = Reach(request.RequestUri!.Host) ?? throw new HttpRequestException("Connection refused");
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        lock (Gate)
        {
            RoundTrips++;
            Arrive(store, store.Describe(request, body), cancellationToken);
            return store.Answer(request, body);
        }
    }
}
