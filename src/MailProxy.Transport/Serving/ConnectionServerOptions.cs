namespace MailProxy.Transport.Serving;

public sealed record ConnectionServerOptions
{
    /// <summary>
    /// The maximum number of connections that are served at the same time. The default suits a process that may open 65,536 files. Each client needs two files:
    /// its own connection, and a connection to a store.
    /// </summary>
    public int MaxConnections { get; init; } = 30_000;

    /// <summary>Limits that this server shares with other servers; null if there are none.</summary>
    public ConnectionLimits? Limits { get; init; }

    /// <summary>The budget for connections before their login; null for none. Sessions find their <see cref="PreLoginCharge"/> among the features.</summary>
    public PreLoginBudget? Budget { get; init; }

    /// <summary>Tells the budget whether a peer is a load balancer or proxy, whose connections belong to many clients.</summary>
    public Func<EndPoint?, bool>? IsFront { get; init; }

    /// <summary>
    /// True if the peers are proxies or load balancers that will send the client's address (see <see cref="ServedConnection.TrySpeakFor"/>). Until the client's
    /// address is known, a connection counts only in the total.
    /// </summary>
    public bool PeersSpeakForClients { get; init; }

    /// <summary>The settings for implicit TLS; null if connections begin without TLS.</summary>
    public ServerTls? ImplicitTls { get; init; }

    /// <summary>The time limit for the handshake of implicit TLS. The default is 30 s, because slow mobile links need several seconds.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Tells a client in its protocol that there are too many connections. Refused clients get no message if this callback is null, or if the server is already
    /// sending this message to many other clients. With implicit TLS, refused clients never get a message, because it would cost a handshake.
    /// </summary>
    public Func<ConnectionContext, Task>? OnRefused { get; init; }

    /// <summary>
    /// Called for each refused connection, for metrics. Connections that <see cref="ServedConnection.TrySpeakFor"/> refuses are not reported here.
    /// </summary>
    public Action<LimitReached>? Refused { get; init; }

    /// <summary>Like <see cref="Refused"/>, with the peer's address.</summary>
    public Action<EndPoint?, LimitReached>? RefusedPeer { get; init; }
}
