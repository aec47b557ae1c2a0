using MailProxy.Transport.Portable;

namespace MailProxy.Transport.PreLogin;

/// <summary>What one connection takes from a <see cref="PreLoginBudget"/>. Each layer sets its own <see cref="MemoryUse"/>. Thread-safe.</summary>
public sealed class PreLoginCharge : IDisposable
{
    // The session's objects, one small buffer, and the kernel's structures for the socket.
    private const int ConnectionBytes = 12 * 1024;

    // The pipes of the portable transport do not tell what they hold. This is their most for the longest command before a login.
    private const int PortableBuffers = 48 * 1024;

    private readonly SynchronizationContext? _home;
    private volatile ConnectionContext? _connection;
    private volatile IEvictable? _session;
    private volatile ChargeState _state;
    private EndPoint? _client;
    private Uses _uses;

    internal PreLoginCharge(PreLoginListener listener, ConnectionContext connection)
    {
        (Listener, _connection, _client) = (listener, connection, connection.RemoteEndPoint);
        _home = (connection as IHomeThreadFeature)?.Context;
        Network = listener.NetworkOf(_client);
        Descriptor = SocketMemory.DescriptorOf(connection);
        (InSource, InListener) = (new(this), new(this));
        Bytes = ConnectionBytes + (connection is MailConnection { Channel: SocketChannel } ? PortableBuffers : 0);
    }

    /// <summary>True if the connection must end. It is aborted within a second.</summary>
    public bool IsEvicted { get; private set; }

    /// <summary>False after the login.</summary>
    public bool IsCounted => _state != ChargeState.Ended;

    internal PreLoginListener Listener { get; }

    /// <summary>Negative if the kernel cannot be asked about the connection.</summary>
    internal int Descriptor { get; }

    internal LinkedListNode<PreLoginCharge> InSource { get; }

    internal LinkedListNode<PreLoginCharge> InListener { get; }

    // The following properties belong to the budget, which uses them under its lock.
    internal ChargeState State { get => _state; set => _state = value; }

    internal ClientNetwork? Network { get; set; }

    internal Source? Source { get; set; }

    internal long Bytes { get; private set; }

    internal bool HasMail => _uses[(int)MemoryUse.Mail] > 0;

    /// <summary>Older connections have lower numbers.</summary>
    internal long Number { get; set; }

    internal long Since { get; set; }

    internal int Index { get; set; }

    internal bool IsCut { get; private set; }

    /// <summary>Sets who is told of an eviction, so that the client gets a temporary failure. If nobody is, the connection is aborted.</summary>
    public void Tell(IEvictable session) => _session = session;

    /// <summary>Says how many bytes the connection now holds for one use. That may evict connections, also this one.</summary>
    public void Set(MemoryUse use, long bytes)
    {
        var limited = (int)Math.Min(bytes, int.MaxValue);
        if (_uses[(int)use] != limited && IsCounted)
        {
            Listener.Budget.Set(this, use, limited);
        }
    }

    /// <summary>Counts the connection for the client that a load balancer or proxy has named.</summary>
    public void SpeakFor(EndPoint? client)
    {
        _client = client ?? _client;
        Listener.Budget.Move(this, Listener.NetworkOf(client));
    }

    /// <summary>
    /// Rules an eviction out until <see cref="Renew"/>, for a step that must not be cut. If too many connections are in such steps, this one is evicted
    /// instead, and the result is false.
    /// </summary>
    public bool TryProtect() => Listener.Budget.TryProtect(this);

    /// <summary>Call this when a message or request is done. The connection then counts as new.</summary>
    public void Renew() => Listener.Budget.Move(this, Network);

    /// <summary>Takes the connection out of the budget. Idempotent.</summary>
    public void Dispose()
    {
        if (IsCounted)
        {
            Listener.Budget.End(this);
            (_connection, _session) = (null, null);
        }
    }

    /// <summary>Returns the growth in bytes.</summary>
    internal long Replace(MemoryUse use, int bytes)
    {
        var growth = (long)bytes - _uses[(int)use];
        _uses[(int)use] = bytes;
        Bytes += growth;
        return growth;
    }

    internal void PostEviction(EvictionCause cause)
    {
        IsEvicted = true;
        Post(() =>
        {
            if (_session is { } session)
            {
                session.OnEvicted();
            }
            else
            {
                _connection?.Abort();
            }

            Listener.NoteEviction(_client, cause);
        });
    }

    internal void PostCut()
    {
        IsCut = true;
        Post(() => _connection?.Abort());
    }

    // The caller holds the budget's lock, and may be in the middle of another connection's read.
    private void Post(Action action)
    {
        if (_home is null)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static action => action(), action, preferLocal: false);
        }
        else
        {
            _home.Post(static action => ((Action)action!)(), action);
        }
    }

    [InlineArray((int)MemoryUse.Mail + 1)]
    private struct Uses
    {
        private int _first;
    }
}

internal enum ChargeState
{
    Ranked,
    Protected,
    Evicted,
    Ended,
}
