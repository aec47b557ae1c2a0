namespace MailProxy.Proxy.Sessions;

public sealed class LimitOptions
{
    /// <summary>How long a client may take to log in, counted from the moment it connects.</summary>
    /// <remarks>Dovecot also gives clients three minutes before login. The 30 minutes of RFC 9051 5.4 apply only after login.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan PreLogin { get; set; } = TimeSpan.FromMinutes(3);

    /// <summary>Timeout of the TLS handshake with a client. It grows by 20 ms for each other handshake whose ClientHello has come, up to PreLogin.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan Handshake { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>Timeout of the PROXY protocol header, on listeners that expect one.</summary>
    /// <remarks>The timeout should be at least 3 s (proxy-protocol.txt, section 2), to allow for one TCP retransmission.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan ProxyHeader { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Timeout of one attempt to connect to a store, including TLS.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan StoreConnect { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a store may take to send its greeting.</summary>
    /// <remarks>
    /// A working store sends its greeting at once. But it may first look up the proxy's host name, and one lost DNS query can delay that by 5 s (resolv.conf).
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan StoreGreeting { get; set; } = TimeSpan.FromSeconds(8);

    /// <summary>How long a store may take to answer a login.</summary>
    /// <remarks>In POP3, opening a large mailbox on a slow disk takes tens of seconds. nginx waits 60 s for a login, and Dovecot 30 s.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan StoreLogin { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>How long a login may be kept waiting while its user is on hold. A user is usually on hold during a move to another store.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan Hold { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>A session without any traffic is closed after this time. RFC 9051 asks for at least 30 minutes.</summary>
    /// <remarks>Servers must wait for at least 30 minutes (RFC 9051 5.4). Clients send IDLE again every 29 minutes.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan Idle { get; set; } = TimeSpan.FromMinutes(35);

    /// <summary>How long one direction of a session may stay open after the other has been closed.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan HalfClose { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the proxy waits for a chance to send the client a goodbye line. After this time, it cuts the connection. The proxy ends a session in this way
    /// when the user has moved or the node stops.
    /// </summary>
    /// <remarks>
    /// The default is short for two reasons. First, the old store goes on serving a moved user until the session ends. Second, most systems kill a process that
    /// takes too long to stop, some after only 10 s.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan Goodbye { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the proxy waits for the next SMTP or LMTP command or for more of a message. RFC 5321 asks for at least 5 minutes.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan RelayIdle { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long an SMTP or LMTP client may take to begin its next message. The time starts at the greeting, and starts again each time the proxy has answered a
    /// message.
    /// </summary>
    /// <remarks>
    /// The limit ends sessions that send a command every few minutes, but no mail. An hour is enough for 1,000 recipients that take 3 s each. Senders close
    /// idle connections after a few minutes (Postfix after 300 s).
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan RelayEnvelope { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Delay of the greeting on MX listeners. Clients that send commands before the greeting are refused. 0: no delay.</summary>
    /// <remarks>
    /// By default the greeting is not delayed, because a delay slows down every connection and finds only the clumsiest spammers. Clients must wait for the
    /// greeting (RFC 5321 4.3.1), and mail servers wait up to 5 minutes.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan GreetingDelay { get; set; }

    /// <summary>How long milters and stores together may take to answer a message, counted from the final dot. Senders wait 10 minutes.</summary>
    /// <remarks>Senders wait 10 minutes for the answer (RFC 5321 4.5.3.2.6), and the proxy must answer before they give up.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan RelayVerdict { get; set; } = TimeSpan.FromMinutes(9);

    /// <summary>Maximum time for the transfer of one message, from the command DATA to the end of the message.</summary>
    /// <remarks>At 18 kB/s, a message of 64 MiB takes an hour. Mail is hardly ever sent over slower connections.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan RelayMessage { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// How long a slow store may delay a message that other stores are also receiving. The store gets this long to accept each part of the message. For all
    /// parts together, it gets this long plus the message's size divided by RelayPace. If the store takes longer, its recipients get a temporary failure, and
    /// the other stores go on.
    /// </summary>
    /// <remarks>If the proxy accepts no data for 3 minutes, senders give up (RFC 5321 4.5.3.2.5), and no recipient gets the message.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan RelayStall { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>Minimum speed, in bytes per second, at which a store must accept a message while other stores wait for it.</summary>
    /// <remarks>
    /// At 64 KiB/s, a message of 64 MiB takes 17 minutes, which is well within RelayMessage. If a store is slower, its disk or network has a fault.
    /// </remarks>
    [Range(1, double.PositiveInfinity)]
    public int RelayPace { get; set; } = 64 * 1024;

    /// <summary>The proxy closes a connection after this many failed logins.</summary>
    [Range(1, double.PositiveInfinity)]
    public int LoginAttempts { get; set; } = 5;

    /// <summary>The proxy closes a connection after this many commands that neither log in nor send mail.</summary>
    [Range(1, double.PositiveInfinity)]
    public int JunkCommands { get; set; } = 20;

    /// <summary>Longest delay after a failed login. The actual delay is random, between a quarter of this time and all of it.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan FailureDelay { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Maximum number of client connections of this node.</summary>
    [Range(1, double.PositiveInfinity)]
    public int Connections { get; set; } = 100_000;

    /// <summary>Maximum number of connections from one client network (/32 for IPv4, /64 for IPv6).</summary>
    [Range(1, double.PositiveInfinity)]
    public int ConnectionsPerAddress { get; set; } = 1_000;

    /// <summary>
    /// File with addresses and networks whose connections are refused, one on each line. It need not exist. A change applies within 5 s.
    /// </summary>
    public string BlockedNetworksFile { get; set; } = "blocked-networks";

    /// <summary>
    /// Maximum number of sessions of one user, in all protocols together. If the section Shared is configured, the sessions on all proxies count together.
    /// Otherwise each proxy counts only its own. 0: no limit.
    /// </summary>
    /// <remarks>
    /// By default a user's sessions are not limited, because shared mailboxes and webmail may need hundreds. A phone or mail program keeps 5 to 10 sessions.
    /// </remarks>
    [Range(0, 1_000_000)]
    public int SessionsPerUser { get; set; }

    /// <summary>Maximum number of sessions of one user from one client network (/32 for IPv4, /64 for IPv6). 0: no limit.</summary>
    /// <remarks>For comparison: Dovecot's mail_max_userip_connections is 10 for each protocol.</remarks>
    [Range(0, 1_000_000)]
    public int SessionsPerUserAndAddress { get; set; }

    /// <summary>
    /// Maximum number of successful logins of one user per hour, without HTTP. With the section Shared, those on all proxies count together. 0: no limit.
    /// </summary>
    /// <remarks>There is no limit by default, because webmail logs in for each click.</remarks>
    [Range(0, 1_000_000)]
    public int LoginsPerHour { get; set; }

    /// <summary>
    /// How often the proxy asks the directory about each user who has a session. It ends the sessions of disabled and deleted accounts. 0: never.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan AccountCheck { get; set; } = TimeSpan.FromMinutes(15);

    /// <summary>
    /// Maximum number of these questions per second. With more users than fit into AccountCheck, a round takes longer. Empty: as many as the round needs,
    /// from 100 to 10,000.
    /// </summary>
    [Range(1, 10_000)]
    public int? AccountChecksPerSecond { get; set; }

    /// <summary>
    /// A session ends with a goodbye after about this time, so that its password or token is checked again. It does not end while the directory is down.
    /// 0: never.
    /// </summary>
    /// <remarks>Gmail also ends sessions after about a day.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "365.00:00:00")]
    public TimeSpan SessionAge { get; set; } = TimeSpan.FromDays(1);

    /// <summary>Maximum size of a message in bytes. Clients see this limit as SIZE in the reply to EHLO.</summary>
    [Range(1024, double.PositiveInfinity)]
    public long MessageSize { get; set; } = 64L * 1024 * 1024;

    /// <summary>
    /// Maximum number of recipients of one message. RFC 5321 asks for at least 100. Together they may lead to 10,000 mailboxes, or to this many if more.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int Recipients { get; set; } = 1_000;

    /// <summary>How long a login or a delivery waits for a store's connection and greeting together.</summary>
    public TimeSpan UntilStoreGreets() => StoreConnect + StoreGreeting;

    public IEnumerable<string> Validate(string path) => SettingRanges.Validate(this, path);
}
