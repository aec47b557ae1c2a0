namespace MailProxy.Directory.Providers.Ldap;

/// <summary>A connection to an LDAP server, which only one thread may use at a time.</summary>
internal sealed class LdapLink : IDisposable
{
    private readonly LdapConnection _connection;
    private readonly TimeProvider _time;
    private readonly TimeSpan _limit;
    private Socket? _socket;
    private int _isCut;

    /// <param name="connection">The connection of the LDAP library, which is disposed together with this object.</param>
    /// <param name="limit">The time limit for a call. If a call takes longer, the connection is shut down, which ends the call.</param>
    public LdapLink(LdapConnection connection, TimeProvider time, TimeSpan limit)
    {
        (_connection, _time, _limit) = (connection, time, limit);
        OpenedAt = RestsSince = time.GetTimestamp();
    }

    public long OpenedAt { get; }

    public long RestsSince { get; set; }

    /// <summary>Calls the LDAP library with a time limit.</summary>
    public T Call<T>(Func<LdapConnection, T> call) => Call(call, _limit);

    /// <param name="limit">If the call has to connect, the time counts from the TCP connection. Until then, the library's own limit applies.</param>
    public T Call<T>(Func<LdapConnection, T> call, TimeSpan limit)
    {
        var never = Timeout.InfiniteTimeSpan;
        using var timer = _time.CreateTimer(static link => ((LdapLink)link!).Cut(), this, _socket is null ? never : limit, never);
        try
        {
            return LdapConnectCallback.During(() => call(_connection), connected: () =>
            {
                _socket?.Dispose();
                _socket = LdapSocket.Of(_connection);
                LibLdap.LiftNetworkTimeout(LdapSocket.HandleOf(_connection));
                timer.Change(limit, never);
            });
        }
        catch (LdapFaultException fault) when (Volatile.Read(ref _isCut) == 1)
        {
            throw new LdapFaultException(LdapFault.TimedOut, $"no answer within {limit.TotalSeconds:0.#} s", fault);
        }
    }

    public void Call(Action call, TimeSpan limit) => Call(
        _ =>
        {
            call();
            return true;
        },
        limit);

    public void Dispose()
    {
        _connection.Dispose();
        _socket?.Dispose();
    }

    private void Cut()
    {
        Volatile.Write(ref _isCut, 1);
        try
        {
            _socket?.Shutdown(SocketShutdown.Both);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The call has already ended, so there is nothing to shut down.
        }
    }
}
