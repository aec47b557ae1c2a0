using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Protocols.ProxyHeader;
using MailProxy.Proxy.Login;

namespace MailProxy.Proxy.Sessions;

/// <summary>Everything that is known about a session so far. The session's log line is made from this object.</summary>
/// <param name="now">The timestamp at which the connection was accepted.</param>
internal sealed class SessionContext(ulong number, ListenerOptions listener, ConnectionContext connection, TimeProvider time, long now)
    : IClientFacts, IStoreClient
{
    // The hop limit (TTL) of a new session. Each proxy passes the limit minus one to the next server, which stops forwarding loops (docs/security.md).
    public const int FirstTtl = 5;

    private readonly long _startedAt = now;
    private PhaseTimes _phases;
    private bool? _isTrusted;
    private long _phaseStartedAt = now;

    /// <summary>The session's id: 64 random bits, written in base 32. The id is unique in the cluster.</summary>
    public string Id => SessionIds.TextOf(number);

    public ulong Number => number;

    public ListenerOptions Listener => listener;

    public MailProtocol Protocol => listener.Protocol!.Value;

    public ConnectionContext Connection => connection;

    public ITlsFeature? Tls => connection.Tls();

    /// <summary>
    /// The same as <see cref="Tls"/> if the connection is encrypted, otherwise null. Code outside the session's own thread must use this property.
    /// <see cref="Tls"/> reads the connection's features, which is not safe while the session uses the connection.
    /// </summary>
    public ITlsFeature? Encrypted { get; set; }

    public string TlsText => Encrypted is { } tls ? $"{tls.Protocol} {tls.CipherSuite}{(tls.IsResumed == true ? " resumed" : "")}"
        : Forwarded is { Tls: { } ended } ? $"{ended.Version} {ended.Cipher}".Trim() + $" at {Forwarded.Peer?.Address}"
        : IsTlsTerminated ? $"at {Peer?.Address}"
        : "none";

    /// <summary>
    /// The client's IP address and port. If the connection comes from a trusted proxy, this is the real client's address, as that proxy reports it. Null on
    /// transports without IP addresses. The port is 0 if it is unknown.
    /// </summary>
    public IPEndPoint? Client { get; private set; } = Unmapped(connection.RemoteEndPoint);

    /// <summary>The client's host name, for milters and MTAs. Null before the lookup.</summary>
    public ClientName? ClientName { get; set; }

    /// <summary>The client's name in its last EHLO, HELO or LHLO, or an empty text.</summary>
    public string Helo { get; private set; } = "";

    /// <summary>The SMTP extensions that a submission client was offered before its login.</summary>
    public MailExtensions OfferedExtensions { get; set; }

    public IPEndPoint? Local => Forwarded?.Local ?? Unmapped(connection.LocalEndPoint);

    /// <summary>The data that trusted balancers and proxies have sent about the client, or null if the client connected directly.</summary>
    public ForwardedClient? Forwarded { get; private set; }

    /// <summary>
    /// True if the connection comes from a trusted proxy, which is allowed to say who the real client is. The value is computed once, from
    /// <see cref="Client"/>. So read this property before Client is replaced with the real client's address.
    /// </summary>
    public bool IsTrusted => _isTrusted ??= !listener.Trusted.IsEmpty && listener.Trusted.Contains(Client);

    /// <summary>The remaining hop limit: how many more servers may forward the session. It is sent to the store, to stop forwarding loops.</summary>
    public int TimeToLive => Forwarded?.TimeToLive is { } left ? left - 1 : FirstTtl;

    /// <summary>True when the client's connection is encrypted. TLS may end at this node, or at a trusted proxy in front of it.</summary>
    public bool IsPrivate => Tls is { IsEncrypted: true } || Forwarded?.Tls is not null || IsTlsTerminated;

    /// <summary>The address from which the connection comes, whatever that peer says about its client.</summary>
    public IPEndPoint? Peer => Forwarded?.Peer ?? Client;

    private bool IsTlsTerminated => listener.TlsTerminated && listener.Trusted.Contains(Peer);

    public SessionPhase Phase { get; private set; }

    /// <summary>The time at which the current phase began, as a timestamp. The time limit of the phase begins at the same moment.</summary>
    public long EnteredAt => _phaseStartedAt;

    public bool IsSpliced => Phase == SessionPhase.Splicing;

    /// <summary>The user's name in the directory, or null before the user is authenticated.</summary>
    public string? User { get; set; }

    /// <summary>The master user who logged in as <see cref="User"/>, or null if no master user was used.</summary>
    public string? Master { get; set; }

    /// <summary>The name with which the user logged in, if it is not <see cref="User"/>. Otherwise null.</summary>
    public string? LoginName { get; set; }

    /// <summary>True if the user logged in with a token, so that the directory may know nothing else about the account.</summary>
    public bool HasToken { get; set; }

    /// <summary>True if an operator has locked the user during the session. A message that is on its way is then refused.</summary>
    public bool IsLockedOut { get; set; }

    /// <summary>The store that the directory names for the user, as a store id or an address. Null if the directory names no store.</summary>
    public string? DirectoryHome { get; set; }

    /// <summary>The user's store and the rule that chose it, or null before the store is known.</summary>
    public RouteDecision? Route { get; set; }

    /// <summary>True while the session counts against its user's session limits.</summary>
    public bool HasPlace { get; set; }

    /// <summary>The key under which <see cref="SessionCounts"/> counts the session. Valid only if <see cref="User"/> is set.</summary>
    public SessionPlace Place => new(number, User!, ClientNetwork.Of(Client));

    /// <summary>The SASL mechanism by which the user logged in, or null before that.</summary>
    public string? Mechanism { get; set; }

    public int FailedLogins { get; set; }

    /// <summary>The trace of the current login, or null if it is not traced.</summary>
    public LoginTrace? Trace { get; set; }

    /// <summary>Records the protocol dialogue up to the login, for operators who watch logins. Null if no operator is watching.</summary>
    public LoginTranscript? Transcript { get; set; }

    /// <summary>True once a login of this connection has had its outcome (<see cref="SessionAttempts"/>).</summary>
    public bool HasTriedLogin { get; set; }

    /// <summary>The same for a sender or a recipient.</summary>
    public bool HasTriedMail { get; set; }

    public ProxyFailure? Failure { get; set; }

    public string FailureDetail { get; set; } = "";

    /// <summary>The reason why the session ended, for the log, e.g. <c>client closed</c>.</summary>
    public string EndedBy { get; set; } = "";

    /// <summary>The number of bytes from client to store.</summary>
    public long BytesIn { get; set; }

    /// <summary>The number of bytes from store to client.</summary>
    public long BytesOut { get; set; }

    /// <summary>The number of messages that the proxy has accepted from the client.</summary>
    public int Messages { get; set; }

    public TimeSpan Elapsed => time.GetElapsedTime(_startedAt);

    bool IStoreClient.HasHome => true;

    string IClientFacts.Listener => listener.Name;

    string IClientFacts.ListenerKey => listener.AuthKey;

    int IClientFacts.ListenerPort => listener.Port;

    IReadOnlyList<string> IClientFacts.AuthHeaders => listener.AuthHeaders;

    string IClientFacts.SessionId => Id;

    public IPEndPoint? ForwardedFrom { get; private set; }

    public IPEndPoint? ForwardedTo { get; private set; }

    string? IClientFacts.ServerName => Tls?.ServerName;

    int IClientFacts.Attempt => FailedLogins + 1;

    SslProtocols IClientFacts.TlsProtocol => Tls?.Protocol ?? SslProtocols.None;

    string IClientFacts.CipherSuite => Tls?.CipherSuite ?? "";

    X509Certificate2? IClientFacts.Certificate => Tls?.VerifiedPeerCertificate;

    string? IClientFacts.TraceParent => Trace?.TraceParent;

    /// <summary>Records what a trusted proxy says about its client. If that proxy leaves out a value, the earlier value is kept.</summary>
    public void SpeaksFor(IPEndPoint? client, ForwardedClient forwarded)
    {
        forwarded = forwarded with { Local = Unmapped(forwarded.Local) };
        Forwarded = Forwarded?.With(forwarded) ?? forwarded with { Peer = Client };
        Client = Unmapped(client) ?? Client;
        ClientName = null;
    }

    /// <summary>Sets <see cref="Helo"/>, and returns it. What a trusted proxy has said of its client comes first.</summary>
    public string NoteHello(string name) => Helo = NameOfHello(name);

    public string NameOfHello(string name) => Forwarded is { Helo: { Length: > 0 } told } ? HelloName.Of(told) : name;

    /// <summary>Records what a PROXY header says about the client.</summary>
    public void SpeaksFor(ForwardedConnection forwarded)
    {
        (ForwardedFrom, ForwardedTo) = (Unmapped(forwarded.Source), Unmapped(forwarded.Destination));
        SpeaksFor(forwarded.Source, new ForwardedClient(null, forwarded.Destination, forwarded.Tls, null, "", ""));
    }

    /// <summary>Begins a phase, and records how long the previous phase took.</summary>
    public void Enter(SessionPhase phase)
    {
        var at = time.GetTimestamp();
        var elapsed = time.GetElapsedTime(_phaseStartedAt, at);
        Transcript?.Left(Phase, elapsed);
        var microseconds = _phases[(int)Phase] + (elapsed.Ticks / TimeSpan.TicksPerMicrosecond);
        _phases[(int)Phase] = microseconds < uint.MaxValue ? (uint)microseconds : uint.MaxValue;
        _phaseStartedAt = at;
        Phase = phase;
        if (Trace is null)
        {
            return;
        }

        if (phase < SessionPhase.Splicing)
        {
            Trace.Enter(phase);
        }
        else
        {
            EndTrace();
        }
    }

    ValueTask IStoreClient.ReturnHomeAsync() => connection.ReturnHomeAsync();

    /// <summary>Ends the trace of the current login, if there is one.</summary>
    public void EndTrace()
    {
        Trace?.End(this);
        Trace = null;
    }

    public TimeSpan TimeIn(SessionPhase phase) => new(_phases[(int)phase] * TimeSpan.TicksPerMicrosecond);

    // A dual-stack listener sees the IPv4 client 192.0.2.1 as ::ffff:192.0.2.1. Stores and people expect the short form.
    public static IPEndPoint? Unmapped(EndPoint? endPoint)
    {
        if (endPoint is not IPEndPoint given)
        {
            return null;
        }

        var plain = given.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(given.Address.MapToIPv4(), given.Port) : given;
        return plain.Port == 0 ? new PortlessEndPoint(plain.Address) : plain;
    }

    public void Fail(ProxyFailure failure, string detail)
    {
        Failure = failure;
        FailureDetail = detail;
        Transcript?.Note(detail.Length > 0 ? $"{FailureTable.LabelOf(failure)}: {detail}" : FailureTable.LabelOf(failure));
    }
}

/// <summary>
/// The time that a session spent in each <see cref="SessionPhase"/>, in microseconds. At most 71 minutes can be stored for a phase. An inline array saves
/// memory, because it needs no separate heap object.
/// </summary>
[InlineArray(Count)]
internal struct PhaseTimes
{
    /// <summary>The number of values in <see cref="SessionPhase"/>. A test checks it.</summary>
    public const int Count = 10;

    private uint _first;
}
