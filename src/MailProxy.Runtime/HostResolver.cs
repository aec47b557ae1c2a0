using System.Net;
using System.Net.Sockets;

namespace MailProxy.Runtime;

/// <summary>
/// Resolves the host names of outgoing connections. It caches each answer briefly, and keeps the last good one while the DNS
/// fails, also if it says that the name does not exist. Thread-safe.
/// </summary>
public sealed class HostResolver(Func<string, Task<IPAddress[]>> lookUp, TimeProvider time)
{
    // An auth_http service may name any number of hosts.
    private const int MaxNames = 10_000;

    // The system's resolver does not tell a record's TTL.
    private static readonly TimeSpan CachedFor = TimeSpan.FromSeconds(2);

    // How long a connection waits for a new answer if it has an old one. An answer of a name that was idle is more likely outdated.
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdleAfter = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Name> _names = new(StringComparer.OrdinalIgnoreCase);
    private long _losses;

    public static HostResolver Shared { get; } = new(host => Dns.GetHostAddressesAsync(host), TimeProvider.System);

    /// <summary>How often a name has lost an address so far.</summary>
    public long Losses => Interlocked.Read(ref _losses);

    /// <summary>One sentence for each name in use that works only by its last good answer.</summary>
    public IReadOnlyList<string> Problems
    {
        get
        {
            lock (_gate)
            {
                var failing = _names.Values.Where(name => name is { Failure: not null, Addresses.Length: > 0 } && !IsIdle(name));
                return [.. failing.Select(name => $"{name.Failure}; its last address stays in use")];
            }
        }
    }

    /// <summary>Returns at least one address. An IP address is its own answer.</summary>
    /// <exception cref="SocketException">The DNS has never given an address for this name.</exception>
    public async ValueTask<IReadOnlyList<IPAddress>> ResolveAsync(string host, CancellationToken stop)
    {
        if (IPAddress.TryParse(host, out var literal))
        {
            return [literal];
        }

        var (name, lookup, wait) = Refresh(host);
        await lookup.WaitAsync(wait, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        return AddressesOf(name);
    }

    /// <summary>Like <see cref="ResolveAsync"/>, for a thread that may block.</summary>
    public IReadOnlyList<IPAddress> Resolve(string host, CancellationToken stop)
    {
        if (IPAddress.TryParse(host, out var literal))
        {
            return [literal];
        }

        var (name, lookup, wait) = Refresh(host);
        lookup.Wait(wait, stop);
        return AddressesOf(name);
    }

    /// <summary>True if the last good answer lacks the address of this connection's peer. Does not wait for a new answer.</summary>
    public bool HasLost(string host, IPAddress peer)
    {
        var address = peer.IsIPv4MappedToIPv6 ? peer.MapToIPv4() : peer;
        var name = Refresh(host).Name;
        lock (_gate)
        {
            return name.Addresses.Length > 0 && !name.Addresses.Contains(address);
        }
    }

    /// <summary>True if the name has lost an address since <see cref="Losses"/> had this value. Does not wait for a new answer.</summary>
    public bool HasLostSince(string host, long losses)
    {
        var name = Refresh(host).Name;
        lock (_gate)
        {
            return name.LastLoss > losses;
        }
    }

    private IPAddress[] AddressesOf(Name name)
    {
        lock (_gate)
        {
            return name.Addresses.Length > 0 ? name.Addresses : throw new SocketException((int)SocketError.HostNotFound, name.Failure);
        }
    }

    // Begins a lookup if one is due. All callers share it, so a silent DNS blocks only one thread for each name.
    private (Name Name, Task Lookup, TimeSpan Wait) Refresh(string host)
    {
        lock (_gate)
        {
            var name = Find(host);
            var isDue = name.EndedAt is not { } ended || time.GetElapsedTime(ended) >= CachedFor;
            if (isDue && !name.IsRunning)
            {
                name.Wait = IsIdle(name) ? LongWait : ShortWait;
                name.BeganAt = time.GetTimestamp();
                name.IsRunning = true;
                name.Lookup = Task.Run(() => LookUpAsync(host, name));
            }

            if (name.Addresses.Length == 0)
            {
                return (name, name.Lookup, Timeout.InfiniteTimeSpan);
            }

            var left = name.Wait - time.GetElapsedTime(name.BeganAt);
            return (name, name.IsRunning && left > TimeSpan.Zero ? name.Lookup : Task.CompletedTask, left > TimeSpan.Zero ? left : TimeSpan.Zero);
        }
    }

    private Name Find(string host)
    {
        if (_names.TryGetValue(host, out var known))
        {
            return known;
        }

        if (_names.Count >= MaxNames)
        {
            _names.Remove(_names.MinBy(entry => entry.Value.BeganAt).Key);
        }

        return _names[host] = new Name();
    }

    private bool IsIdle(Name name) => name.EndedAt is not { } ended || time.GetElapsedTime(ended) >= IdleAfter;

    private async Task LookUpAsync(string host, Name name)
    {
        IPAddress[] found = [];
        var reason = "the answer is empty";
        try
        {
            found = await lookUp(host);
        }
        catch (Exception exception)
        {
            reason = exception.Message;
        }

        lock (_gate)
        {
            name.EndedAt = time.GetTimestamp();
            name.IsRunning = false;
            if (found.Length == 0)
            {
                name.Failure = $"the DNS gives no address for {host} ({reason})";
                return;
            }

            if (name.Addresses.Except(found).Any())
            {
                name.LastLoss = Interlocked.Increment(ref _losses);
            }

            name.Addresses = found;
            name.Failure = null;
        }
    }

    // The resolver's lock guards all of this.
    private sealed class Name
    {
        public IPAddress[] Addresses { get; set; } = [];

        public string? Failure { get; set; }

        public long LastLoss { get; set; }

        public Task Lookup { get; set; } = Task.CompletedTask;

        public bool IsRunning { get; set; }

        public TimeSpan Wait { get; set; }

        public long BeganAt { get; set; }

        public long? EndedAt { get; set; }
    }
}
