namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// Writes the keys of this proxy that outlast its session, so that commands still know it when it has lost Consul (see <see cref="Roster"/>).
/// Each method throws <see cref="ConsulException"/> if Consul refuses or does not answer. Not thread-safe.
/// </summary>
/// <param name="started">Tells this process from another of the same name.</param>
internal sealed class LastingKeys(IConsulClient consul, ConsulKeys keys, MoveParticipation options, DateTimeOffset started, TimeProvider time)
{
    private bool? _toldOwnUsers;
    private bool? _toldServes;
    private bool _mayBeKnown;

    public string KnownKey => keys.Known + options.NodeId;

    private string CopyKey => keys.Copies + options.NodeId;

    /// <summary>Makes the next <see cref="WriteAsync"/> write all keys again, because Consul may have lost them.</summary>
    public void Doubt() => (_toldOwnUsers, _toldServes) = (null, null);

    /// <summary>True if the key is there as this process writes it.</summary>
    public bool IsOwn(KvPair? known) => known is not null && LiveProxies.Read(known) is { IsForgotten: not true } document && document.Started == started;

    /// <summary>Writes what has changed since the last call.</summary>
    public async Task WriteAsync(bool serves, CancellationToken stop)
    {
        // While this key exists and the proxy does not answer, no pin is removed: the proxy could return with homes from before a move.
        if (options.HasOwnUsers?.Invoke() is { } hasOwnUsers && _toldOwnUsers != hasOwnUsers)
        {
            await (hasOwnUsers ? consul.Kv.PutAsync(CopyKey, Encoding.UTF8.GetBytes(options.Version), stop) : consul.Kv.DeleteAsync(CopyKey, stop));
            _toldOwnUsers = hasOwnUsers;
        }

        if (_toldServes != serves)
        {
            _mayBeKnown = true;
            var document = Document() with { Admin = options.Admin, ServesNobody = serves ? null : true, Group = options.Group };
            await consul.Kv.PutAsync(KnownKey, LiveProxies.Write(document), stop);
            _toldServes = serves;
        }
    }

    /// <summary>Deletes the keys, or marks the proxy as stopped. A successor of the same name keeps its keys.</summary>
    public async Task LeaveAsync(CancellationToken stop)
    {
        if (!_mayBeKnown)
        {
            return;
        }

        var known = (await consul.Kv.GetAsync(KnownKey, new ConsulQuery(Consistent: true), stop)).Value;
        if (known is not null && LiveProxies.Read(known)?.Started > started)
        {
            return;
        }

        var departure = options.Departure();
        if (departure != ProxyDeparture.ForGood)
        {
            var mark = Document() with
            {
                IsForgotten = true,
                Stopped = time.GetUtcNow(),
                HasFailedToStart = departure == ProxyDeparture.FailedToStart ? true : null,
            };
            await consul.Kv.CasAsync(KnownKey, LiveProxies.Write(mark), known?.ModifyIndex ?? 0, stop);
            return;
        }

        // A proxy that could not leave the servers of a store stays known as a whole, until it is forgotten.
        List<TxnKvOperation> steps =
        [
            new() { Verb = "check-not-exists", Key = keys.Member(options.NodeId) },
            new() { Verb = "delete-cas", Key = KnownKey, Index = known?.ModifyIndex ?? 0 },
            new() { Verb = "delete", Key = CopyKey },
        ];
        if ((await consul.Txn.ApplyAsync(steps, stop)).Errors is [var error, ..])
        {
            throw new ConsulException(ConsulFault.Permanent, PrintableText.Of(error.What));
        }
    }

    private ProxyDocument Document() => new() { Version = options.Version, Started = started };
}
