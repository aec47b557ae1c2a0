namespace MailProxy.Proxy.Failures;

/// <summary>
/// The most recent refused logins on this node, for operators. Equal refusals share one entry with a count. When the list is full, the oldest entry is dropped.
/// The entries of each IP address are limited in the same way. Operators can find an entry only by its exact user name, because users sometimes type their
/// password as the name. Thread-safe.
/// </summary>
public sealed class RefusedLogins
{
    /// <summary>The maximum number of entries in the list. An entry takes about 500 bytes of memory, and 2 kB at most.</summary>
    public const int Most = 4_000;

    /// <summary>
    /// The maximum number of entries for one IPv4 address or IPv6 /64 network. Even an office where every phone has an old password needs fewer entries.
    /// </summary>
    public const int MostOfAnAddress = 250;

    // An entry keeps at most this many characters of a store's answer.
    private const int LongestDetail = 300;

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly Dictionary<Kind, LinkedListNode<Entry>> _entries = [];
    private readonly Dictionary<ClientNetwork, int> _addresses = [];
    private readonly LinkedList<Entry> _byAge = [];

    // The entries for each user name. The key is the name that the client sent, without surrounding blanks. Hold the lock to change a list.
    private readonly ConcurrentDictionary<string, List<LinkedListNode<Entry>>> _byName = new(StringComparer.OrdinalIgnoreCase);

    internal RefusedLogins(TimeProvider time) => _time = time;

    /// <summary>Returns a user's refused logins, the latest first.</summary>
    /// <param name="isMeant">Returns true if a refused login belongs to the user.</param>
    public IReadOnlyList<RefusedLogin> Of(Func<RefusedLogin, bool> isMeant, int limit)
    {
        List<RefusedLogin> all;
        lock (_gate)
        {
            all = [.. _byAge.Select(entry => entry.Login)];
        }

        return [.. all.Where(isMeant).Reverse().Take(limit)];
    }

    /// <summary>Adds a refused login. Call this before the session's user is cleared.</summary>
    internal void Add(SessionContext session, LoginAttempt attempt, FailureReport? report, string? program)
    {
        var (failure, detail) = (report?.Failure ?? default, report?.Detail ?? "");
        Add(new RefusedLogin(
            default, _time.GetUtcNow(), 1, session.Listener.Name, session.Id, session.Client, attempt.AuthenticationId, session.User, failure,
            detail.Length > LongestDetail ? detail[..LongestDetail] + "..." : detail, program, report?.Cause ?? default));
    }

    /// <summary>Adds a client that was refused before it sent a user name, because TLS was missing or failed.</summary>
    internal void Add(SessionContext session, ProxyFailure failure, string detail) =>
        Add(new RefusedLogin(default, _time.GetUtcNow(), 1, session.Listener.Name, session.Id, session.Client, "", null, failure, detail, null));

    /// <summary>
    /// Call this after a successful login. The method looks for earlier refusals of the same mail program, and adds the time of this login to their entries.
    /// If the program's name is unknown, the method compares the client's address instead. Most logins have no earlier refusals, and need only one look-up.
    /// </summary>
    internal void Settle(SessionContext session, string typedName, IClientDialogue client)
    {
        // Refusals are listed under the name that the client typed. This login may have used an alias, while an earlier attempt used the user's main name. So
        // look up both names. For a master user (an administrator who logs in as the user), look up only the typed name. Such a login does not show that the
        // user's own password works.
        var user = session.Master is not null || typedName.Equals(session.User, StringComparison.OrdinalIgnoreCase) ? null : session.User;
        if (_byName.ContainsKey(typedName) || (user is not null && _byName.ContainsKey(user)))
        {
            var program = client.Program;
            Settle(typedName, session.Listener.Name, session.Client, program);
            Settle(user ?? "", session.Listener.Name, session.Client, program);
        }
    }

    internal void Settle(string name, string protocol, IPEndPoint? client, string? program)
    {
        var (now, address) = (_time.GetUtcNow(), ClientNetwork.Of(client).GetValueOrDefault());
        lock (_gate)
        {
            foreach (var node in _byName.GetValueOrDefault(name) ?? [])
            {
                // Several programs may share an address, so compare the programs' names if both are known.
                var (kind, login) = node.Value;
                if (login.Protocol.TrimEnd('s') == protocol.TrimEnd('s')
                    && (program is null || login.Program is null ? kind.Address == address : login.Program == program))
                {
                    node.Value = new Entry(kind, login with { LoggedIn = now });
                }
            }
        }
    }

    internal void Add(RefusedLogin login)
    {
        var address = ClientNetwork.Of(login.Client).GetValueOrDefault();
        var kind = new Kind(address, login.Name.ToLowerInvariant(), login.Protocol, login.Failure, login.Program);
        lock (_gate)
        {
            if (_entries.TryGetValue(kind, out var node))
            {
                _byAge.Remove(node);
                node.Value = new Entry(kind, login with { First = node.Value.Login.First, Count = node.Value.Login.Count + 1 });
                _byAge.AddLast(node);
                return;
            }

            if (_addresses.GetValueOrDefault(address) >= MostOfAnAddress)
            {
                Drop(_byAge.First(entry => entry.Kind.Address == address).Kind);
            }
            else if (_entries.Count >= Most)
            {
                Drop(_byAge.First!.Value.Kind);
            }

            _entries[kind] = node = _byAge.AddLast(new Entry(kind, login with { First = login.Last }));
            if (kind.Name.Length > 0)
            {
                _byName.GetOrAdd(kind.Name.Trim(), _ => []).Add(node);
            }

            _addresses[address] = _addresses.GetValueOrDefault(address) + 1;
        }
    }

    private void Drop(Kind kind)
    {
        _entries.Remove(kind, out var node);
        _byAge.Remove(node!);
        var name = kind.Name.Trim();
        if (_byName.TryGetValue(name, out var sameName) && sameName.Remove(node!) && sameName.Count == 0)
        {
            _byName.TryRemove(name, out _);
        }

        if (--_addresses[kind.Address] is var left && left == 0)
        {
            _addresses.Remove(kind.Address);
        }
    }

    private readonly record struct Kind(ClientNetwork Address, string Name, string Protocol, ProxyFailure Failure, string? Program);

    private sealed record Entry(Kind Kind, RefusedLogin Login);
}

/// <summary>A refused login, or several equal refusals that share one entry.</summary>
/// <param name="First">The time of the first refusal.</param>
/// <param name="Last">The time of the latest refusal. The session, the address and the reason also come from the latest refusal.</param>
/// <param name="Name">The user name that the client sent, or empty if it sent none.</param>
/// <param name="User">The directory's name for the user, or null if the directory did not accept the login.</param>
/// <param name="Program">The mail program's name, from ID in IMAP or from EHLO, or null if the program did not send it.</param>
public sealed record RefusedLogin(
    DateTimeOffset First, DateTimeOffset Last, int Count, string Protocol, string Session, IPEndPoint? Client, string Name, string? User, ProxyFailure Failure,
    string Detail, string? Program, FailureCause Cause = FailureCause.Other)
{
    /// <summary>
    /// The time of the same client's latest successful login. Null if the client has not logged in since this refusal. A client is recognised by its program's
    /// name or its IP address.
    /// </summary>
    public DateTimeOffset? LoggedIn { get; init; }

    /// <summary>The failure's name in metrics, e.g. <c>bad_credentials</c>.</summary>
    public string Reason => FailureTable.Of(Failure).Metric;
}
