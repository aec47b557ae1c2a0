namespace MailProxy.Transport.Tls;

/// <summary>
/// Applies the present <see cref="AuthorityFile"/> to the clients that have shown a certificate: at the end of the handshake, and for as long as the connection
/// is open. All transports and HTTPS use this class. Thread-safe.
/// </summary>
/// <param name="first">Null if clients are not asked for a certificate.</param>
internal sealed class ClientTrust(AuthorityFile? first, ILogger logger)
{
    private readonly ConcurrentDictionary<ConnectionContext, IReadOnlyList<X509Certificate2>> _open = new();
    private volatile AuthorityFile? _file = first;

    /// <summary>Copies a chain, whose certificates SslStream disposes.</summary>
    public static X509Certificate2[] CopyOf(X509Chain chain) => [.. chain.ChainElements.Select(element => new X509Certificate2(element.Certificate))];

    /// <summary>Returns why a client is refused. If it is not, the connection is followed until <see cref="Forget"/>.</summary>
    /// <param name="chain">The chain that a TLS library has verified, from the client's certificate to the root.</param>
    public string? Admit(ConnectionContext connection, IReadOnlyList<X509Certificate2> chain, DateTimeOffset now)
    {
        // Listed before it is judged, so that a new file cannot miss it.
        _open[connection] = chain;
        var refusal = _file?.RefusalOf(chain, now);
        if (refusal is not null)
        {
            Forget(connection);
        }

        return refusal;
    }

    public void Forget(ConnectionContext connection) => _open.TryRemove(connection, out _);

    public void Use(AuthorityFile? next, DateTimeOffset now)
    {
        Interlocked.Exchange(ref _file, next);
        EndRefused(now);
    }

    /// <summary>Ends each connection whose certificate would be refused now.</summary>
    public void EndRefused(DateTimeOffset now)
    {
        foreach (var (connection, chain) in _open)
        {
            if (_file?.RefusalOf(chain, now) is { } refusal && _open.TryRemove(connection, out _))
            {
                TlsLog.ClientEnded(logger, connection.RemoteEndPoint, refusal);
                connection.Abort(new ConnectionAbortedException(refusal));
            }
        }
    }

    /// <inheritdoc cref="AuthorityFile.FindProblems"/>
    public IEnumerable<string> FindProblems(DateTimeOffset now) => _file?.FindProblems(now) ?? [];
}
