namespace MailProxy.Moves.Ledger;

/// <summary>
/// Finds proxies that are cut off from Consul, before a user is put on hold for them in vain. A proxy is present if it reports a pin (per-user route) that was
/// written a moment ago. Proxies need up to a second for that report, so the moves of one command share these writes, and seldom wait.
/// </summary>
internal sealed class RollCall(RetryingConsul consul)
{
    // A write proves the presence of a proxy for this long. Its successor is made after half this time, so that the proxies have reported it when it is needed.
    private static readonly TimeSpan Lasts = TimeSpan.FromSeconds(4);

    private readonly SharedRead<IReadOnlyDictionary<string, ProxyDocument?>> _proxies =
        new(() => new ServingProxies(consul).ListAsync(CancellationToken.None), consul.Time);

    private readonly Queue<(ulong Index, long At)> _writes = new();
    private readonly Lock _gate = new();
    private ulong _missed;
    private ulong _reported;

    /// <summary>Returns the Consul index that the proxies must report.</summary>
    /// <param name="write">Writes a pin, and returns its new ModifyIndex.</param>
    public async Task<ulong> BeginAsync(Func<Task<ulong>> write)
    {
        ulong? recent;
        lock (_gate)
        {
            while (_writes.TryPeek(out var oldest) && consul.Time.GetElapsedTime(oldest.At) >= Lasts)
            {
                _writes.Dequeue();
            }

            recent = _writes.Count == 0 ? null : _writes.Peek().Index;
            if (_writes.Any(known => consul.Time.GetElapsedTime(known.At) < Lasts / 2))
            {
                return recent!.Value;
            }
        }

        var at = consul.Time.GetTimestamp();
        var index = await write();
        lock (_gate)
        {
            _writes.Enqueue((index, at));
        }

        return recent ?? index;
    }

    public async Task<IReadOnlyList<string>> AbsentAsync(ulong index, CancellationToken cancellationToken)
    {
        if (index == Volatile.Read(ref _reported) && Volatile.Read(ref _missed) == 0)
        {
            return [];
        }

        var absent = ServingProxies.Deaf(await _proxies.ReadAsync(cancellationToken), index);
        if (absent.Count == 0)
        {
            Volatile.Write(ref _reported, index);
        }

        return absent;
    }

    /// <summary>Records that a move gave up, because a proxy did not report this index.</summary>
    public void Missed(ulong index) => Volatile.Write(ref _missed, index);

    /// <summary>Keeps a bulk move from copying mailbox after mailbox for nothing.</summary>
    /// <exception cref="MoveException">An earlier move gave up because of a proxy that is still absent.</exception>
    public async Task RequireNoneMissedAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _missed) is not 0 and var index)
        {
            if (await AbsentAsync(index, cancellationToken) is { Count: > 0 } absent)
            {
                throw new MoveException(Explain(absent)) { Cause = MoveCauses.Proxies };
            }

            Interlocked.CompareExchange(ref _missed, 0, index);
        }
    }

    public static string Explain(IReadOnlyList<string> absent) =>
        $"these proxies do not follow the routes in Consul: {string.Join(", ", absent)}. Look at their /readyz?verbose, then repeat the command. "
        + $"{ServingProxies.IfSwitchedOff}. The user was not put on hold";
}
