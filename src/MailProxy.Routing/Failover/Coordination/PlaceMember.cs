using MailProxy.Routing.Consul;

namespace MailProxy.Routing.Failover.Coordination;

/// <summary>
/// Manages this proxy's key in <c>mailproxy/members/</c>. The key matters only for stores that have several servers. The proxy writes the key before it serves
/// users of such a store. It deletes the key at shutdown, once it has no session or delivery left on these servers. The key does not expire, because a proxy
/// that is frozen or cut off can still have sessions on the servers. Users change servers only when every proxy with a key has confirmed the change. If a proxy
/// cannot confirm, an operator must declare it switched off, with <c>mailproxy proxies forget</c>.
/// </summary>
internal sealed class PlaceMember(IConsulClient consul, ConsulKeys keys, string node, TimeProvider time, ILogger logger)
{
    // After a crash of this proxy, a store's server may still be carrying out commands that the proxy sent. The server gets this long to finish them.
    private static readonly TimeSpan Leftover = TimeSpan.FromSeconds(10);

    private Dictionary<string, long> _epochs = new(StringComparer.Ordinal);
    private DateTimeOffset _since;
    private long? _quietFrom;
    private ulong _index;

    // The last value that was sent to Consul without getting an answer. Consul may or may not have written it.
    private byte[]? _unanswered;

    // An index of this proxy's own writing that Consul was found to have no longer.
    private ulong _replaced;

    public string Node => node;

    /// <summary>True if <see cref="CheckAsync"/> has found the key deleted or changed, so that the proxy must join again.</summary>
    public bool IsReplaced => IsMember && Volatile.Read(ref _replaced) == Volatile.Read(ref _index);

    /// <summary>True if this proxy's key exists in Consul.</summary>
    public bool IsMember => Volatile.Read(ref _index) > 0;

    /// <summary>
    /// How much longer this proxy must wait before it confirms a table that assigns users to servers. After a crash, servers may still be carrying out commands
    /// from the proxy's previous process.
    /// </summary>
    public TimeSpan Quiet => _quietFrom is { } from && Leftover - time.GetElapsedTime(from) is var left && left > TimeSpan.Zero ? left : TimeSpan.Zero;

    /// <summary>Writes this proxy's key, so that no user changes servers without the proxy's confirmation.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task JoinAsync(CancellationToken cancellationToken)
    {
        var former = (await consul.Kv.GetAsync(keys.Member(node), new ConsulQuery(Consistent: true), cancellationToken)).Value;
        if (former is not null && _since == default)
        {
            logger.LogInformation(
                "This node was not stopped in order. Servers may still work for its old sessions, so it confirms no change of servers for {Seconds} s",
                Leftover.TotalSeconds);
            _quietFrom = time.GetTimestamp();
        }

        _since = time.GetUtcNow();
        _epochs = new(StringComparer.Ordinal);
        Volatile.Write(ref _index, 0);
        await WriteAsync(_epochs, former?.ModifyIndex ?? 0, cancellationToken);
    }

    /// <summary>
    /// Begins the waiting time that <see cref="Quiet"/> returns. Call this if Consul does not answer when the proxy starts, and the saved tables show that
    /// an earlier process of this proxy has crashed. Servers may still be working for that process.
    /// </summary>
    public void Assume()
    {
        _quietFrom = time.GetTimestamp();
    }

    /// <summary>
    /// Confirms a version (epoch) of a store's table. Returns false if this proxy's key was changed or deleted, for example by the command <c>mailproxy proxies
    /// forget</c>. If the result is false, the proxy must write its key again.
    /// </summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<bool> ConfirmAsync(string store, long epoch, CancellationToken cancellationToken)
    {
        // The new epoch is remembered only after Consul has stored it. So if this write fails, it will be repeated.
        var epochs = new Dictionary<string, long>(_epochs, StringComparer.Ordinal) { [store] = epoch };
        var isWritten = await WriteAsync(epochs, _index, cancellationToken);
        _epochs = epochs;
        return isWritten;
    }

    /// <summary>Looks whether an operator has forgotten this proxy, or has switched a store without it, or has restored Consul.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var index = Volatile.Read(ref _index);
        var pair = (await consul.Kv.GetAsync(keys.Member(node), new ConsulQuery(Consistent: true), cancellationToken)).Value;
        if (pair is null || pair.ModifyIndex < index || (pair.ModifyIndex > index && IsForeign(MemberDocument.Read(pair))))
        {
            Volatile.Write(ref _replaced, index);
        }
    }

    public long Confirmed(string store) => _epochs.GetValueOrDefault(store);

    /// <summary>Deletes this proxy's key, so that users can change servers without the proxy's confirmation.</summary>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        // A successor of the same name may have written the key since.
        var pair = (await consul.Kv.GetAsync(keys.Member(node), new ConsulQuery(Consistent: true), cancellationToken)).Value;
        if (pair is not null && !(MemberDocument.Read(pair).Since > _since))
        {
            await consul.Kv.DeleteCasAsync(pair.Key, pair.ModifyIndex, cancellationToken);
        }

        Volatile.Write(ref _index, 0);
    }

    // An import gives an old value a new index.
    private bool IsForeign(MemberDocument document) => document.Waived is not null || document.Since != _since
        || _epochs.Any(confirmed => confirmed.Value > (document.Epochs?.GetValueOrDefault(confirmed.Key) ?? 0));

    private async Task<bool> WriteAsync(Dictionary<string, long> epochs, ulong index, CancellationToken cancellationToken)
    {
        if (_unanswered is { } last && (await consul.Kv.GetAsync(keys.Member(node), new ConsulQuery(Consistent: true), cancellationToken)).Value is { } now
            && last.AsSpan().SequenceEqual(now.Value))
        {
            index = now.ModifyIndex;
        }

        var document = new MemberDocument { Since = _since, Epochs = epochs, KnowsSpreads = true };
        var value = JsonSerializer.SerializeToUtf8Bytes(document, RoutingJson.Default.MemberDocument);
        _unanswered = value;
        Volatile.Write(ref _index, await KvCas.WriteAsync(consul, keys.Member(node), value, index, cancellationToken) ?? 0);
        _unanswered = null;
        return IsMember;
    }
}
