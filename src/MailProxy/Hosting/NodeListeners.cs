namespace MailProxy.Hosting;

/// <summary>The mail listeners of a proxy. Listeners can be closed, opened and replaced while sessions go on. Changes are made one after another.</summary>
internal sealed class NodeListeners(IMailTransport transport, ProxyNode proxy, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly List<(ListenerOptions Listener, ConnectionServer Server)> _open = [];

    // Listeners that accept no more connections, but still have open sessions.
    private readonly List<ConnectionServer> _closed = [];
    private readonly Lock _gate = new();

    // The addresses of all listeners so far, so that a listener that opens again gets the same port.
    private readonly Dictionary<ListenerOptions, IPEndPoint> _endPoints = [];
    private IReadOnlyList<ListenerOptions> _wanted = [];

    /// <summary>The open listeners, in the order of the configuration.</summary>
    public IReadOnlyList<(ListenerOptions Listener, EndPoint Bound)> Bound
    {
        get
        {
            lock (_gate)
            {
                return [.. _wanted.SelectMany(wanted => _open.Where(entry => entry.Listener == wanted))
                    .Select(entry => (entry.Listener, entry.Server.BoundEndPoint))];
            }
        }
    }

    /// <summary>Number of open connections, including those to listeners that were closed.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _open.Sum(entry => entry.Server.Count) + _closed.Sum(server => server.Count);
            }
        }
    }

    /// <exception cref="ListenFailedException">A listener cannot be opened. Listeners that are already open stay open.</exception>
    public Task OpenAsync(IReadOnlyList<ListenerOptions> listeners, CancellationToken cancellationToken)
    {
        _wanted = listeners;
        return OpenAsync(cancellationToken);
    }

    /// <summary>Opens the listeners that are closed, at the same ports as before.</summary>
    /// <exception cref="ListenFailedException">A listener cannot be opened.</exception>
    public Task OpenAsync(CancellationToken cancellationToken) => InTurnAsync(async () =>
    {
        foreach (var listener in _wanted.Where(listener => !_open.Exists(entry => entry.Listener == listener)).ToList())
        {
            await BindAsync(listener, cancellationToken);
        }
    });

    /// <summary>
    /// Closes the listeners that are not in the new list, and opens those that are new. The sessions of closed listeners go on. While the node drains, no
    /// listener is opened. Returns an error for each listener that cannot be opened.
    /// </summary>
    public async Task<IReadOnlyList<string>> ReplaceAsync(IReadOnlyList<ListenerOptions> next, bool isDraining, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        await InTurnAsync(async () =>
        {
            // A listener with unchanged settings stays as it is.
            var before = _wanted;
            _wanted = [.. next.Select(listener => before.FirstOrDefault(known => known.IsSameAs(listener)) ?? listener)];
            foreach (var (listener, server) in _open.Where(
                entry => !_wanted.Contains(entry.Listener) || IsForIPv6Only(entry.Listener, before) != IsForIPv6Only(entry.Listener, _wanted)).ToList())
            {
                await CloseAsync(listener, server);
            }

            foreach (var listener in isDraining ? [] : _wanted.Where(listener => !_open.Exists(entry => entry.Listener == listener)).ToList())
            {
                try
                {
                    await BindAsync(listener, cancellationToken);
                }
                catch (ListenFailedException exception)
                {
                    problems.Add(exception.Message);
                }
            }
        });
        return problems;
    }

    /// <summary>Closes all listeners. Sessions go on.</summary>
    public Task CloseAsync() => InTurnAsync(async () =>
    {
        foreach (var (listener, server) in _open.ToList())
        {
            await CloseAsync(listener, server);
        }
    });

    /// <summary>
    /// Ends the sessions of closed listeners with the protocol's last line, such as <c>* BYE</c>. Sessions that do not end within the given time are cut.
    /// </summary>
    public Task EndAsync(TimeSpan patience) => InTurnAsync(() => ForgetAsync([.. _closed], patience));

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        await EndAsync(TimeSpan.Zero);
        _turn.Dispose();
    }

    private async Task InTurnAsync(Func<Task> change)
    {
        await _turn.WaitAsync();
        try
        {
            await change();
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task BindAsync(ListenerOptions listener, CancellationToken cancellationToken)
    {
        var server = new ConnectionServer(
            transport,
            IPv6OnlyEndPoint.Beside(_endPoints.GetValueOrDefault(listener) ?? listener.EndPoint, _wanted.Select(wanted => wanted.EndPoint)),
            (ServedConnection served, CancellationToken stop) => proxy.ServeAsync(served, listener, stop),
            proxy.ServerOptions(listener),
            logger,
            time);
        try
        {
            await server.BindAsync(cancellationToken);
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }

        lock (_gate)
        {
            _open.Add((listener, server));
            _endPoints[listener] = (IPEndPoint)server.BoundEndPoint;
        }

        TellOwn();
    }

    private async Task CloseAsync(ListenerOptions listener, ConnectionServer server)
    {
        await server.UnbindAsync();
        lock (_gate)
        {
            _open.Remove((listener, server));
            _closed.Add(server);
        }

        TellOwn();

        // Closed listeners without sessions are removed here. The listener that was closed just now stays until the next call, because it may have accepted a
        // connection that is not counted yet.
        await ForgetAsync([.. _closed.Where(closed => closed != server && closed.Count == 0)], TimeSpan.Zero);
    }

    private async Task ForgetAsync(IReadOnlyList<ConnectionServer> servers, TimeSpan patience)
    {
        await Task.WhenAll(servers.Select(server => server.StopAsync(patience)));
        foreach (var server in servers)
        {
            await server.DisposeAsync();
            lock (_gate)
            {
                _closed.Remove(server);
            }
        }
    }

    private static bool IsForIPv6Only(ListenerOptions listener, IEnumerable<ListenerOptions> all) =>
        IPv6OnlyEndPoint.Beside(listener.EndPoint, all.Select(other => other.EndPoint)) is IPv6OnlyEndPoint;

    private void TellOwn() => proxy.SetOwnListeners([.. Bound.Select(entry => entry.Bound)]);
}
