using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Failover.Places;

namespace MailProxy.Routing.Failover.Coordination;

/// <summary>Lists and changes stores with several servers, for the operators' commands.</summary>
public sealed class ServerAdmin
{
    private readonly IConsulClient _consul;
    private readonly ConsulKeys _keys;
    private readonly string _service;

    internal ServerAdmin(IConsulClient consul, ConsulKeys keys, string service) => (_consul, _keys, _service) = (consul, keys, service);

    /// <summary>Lists every store that has or had several servers, sorted by id.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<IReadOnlyList<ServerListing>> ListAsync(CancellationToken cancellationToken)
    {
        var instances = (await _consul.Health.ServiceAsync(_service, default, cancellationToken)).Value;
        var values = (await _consul.Kv.ListAsync(_keys.Places, default, cancellationToken)).Value;
        var roster = await Roster.ReadAsync(_consul, _keys, cancellationToken);
        var problems = new HashSet<string>();
        var listings = new SortedDictionary<string, ServerListing>(StringComparer.Ordinal);
        foreach (var group in instances.Select(instance => StoreInstanceReader.Read(instance, null, problems)).OfType<StoreInstance>()
            .GroupBy(instance => instance.Id, StringComparer.Ordinal))
        {
            var pair = values.FirstOrDefault(value => value.Key == _keys.Table(group.Key));
            var table = pair is not null && PlaceTableFormat.TryRead(pair.Value, out var read, out _) ? read : null;
            if (table is null && StoreMerge.WithoutReplaced([.. group]).Count < 2)
            {
                continue;
            }

            var hasSeveral = group.Count() > 1 || group.Any(instance => instance.Spread != ServerSpread.One);
            var epochs = roster.EpochsOf(group.Key, areAllOnOne: hasSeveral && table?.AreAllOnOne == true);
            var unconfirmed = roster.Unconfirmed(epochs, table?.Epoch ?? 0);
            CatchUpRecord RunsOf(string server) => CatchUpRecord.Find(values, _keys.CatchUp(group.Key, server));
            listings[group.Key] = new ServerListing(
                group.Key, group.First().IsSpreadFree, table?.Epoch, [.. Servers(table, [.. group], RunsOf)],
                [.. roster.Entries.Where(entry => entry is { IsRunning: true, Member: null }).Select(entry => entry.Node)],
                [.. unconfirmed.Select(proxy => proxy.Node)])
            {
                Waits = table is null ? [] : FailoverWait.Of(group.Key, table, unconfirmed.ConvertAll(proxy => proxy with { IsOverdue = !proxy.IsRunning })),
                Lost = [.. epochs.Keys.Except(roster.Running).Order(StringComparer.Ordinal)],
                Spread = table?.Spread ?? group.Max(instance => instance.Spread),
                IsOutdated = roster.Entries.Any(entry => entry.EpochOf(group.Key) > (table?.Epoch ?? 0)),
            };
        }

        return [.. listings.Values];
    }

    /// <summary>Drains a server, or ends the draining. While a server is drained, the proxies gradually move all its users to other servers.</summary>
    /// <remarks>The end of the draining also ends the server's rest (<see cref="ServerRest"/>).</remarks>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    /// <exception cref="InvalidOperationException">The store does not keep each user on one server, or has no server with this name.</exception>
    public Task SetDrainedAsync(string store, string server, bool isDrained, CancellationToken cancellationToken) => ChangeAsync(
        store, server,
        (table, known) =>
        {
            if (isDrained && table.Serving is not null)
            {
                throw new InvalidOperationException(
                    $"{store} has a standby, so one server has all users. To give them to another: mailproxy servers switch {store} SERVER. "
                    + "If the serving one has failed, add --force.");
            }

            return isDrained ? known with { IsDrained = true } : WithoutRest(known) with { IsDrained = false };
        },
        cancellationToken);

    /// <summary>Says that a server of a store with a standby has all mail, so that it may take over.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    /// <exception cref="InvalidOperationException">The store has no standby, or no server with this name.</exception>
    public Task SetCaughtUpAsync(string store, string server, CancellationToken cancellationToken) => ChangeAsync(
        store, server,
        (table, known) =>
        {
            RequireStandby(store, table);
            return known.IsBehind ? WithoutRest(known) with { IsBehind = false, Why = "" } : known;
        },
        cancellationToken);

    /// <summary>Says that a standby has no mail that the serving server still has to get: it is merged, or lost.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    /// <exception cref="InvalidOperationException">The store has no standby, or no server with this name.</exception>
    public Task SetMergedAsync(string store, string server, CancellationToken cancellationToken) => ChangeAsync(
        store, server,
        (table, known) =>
        {
            RequireStandby(store, table);
            return known with { HasServed = false };
        },
        cancellationToken);

    /// <summary>Has the proxies give all users of a store to its standby. For the serving server, a forced order ends the wait for its promotion.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    /// <exception cref="InvalidOperationException">The store has no standby or no such server, or another switch is under way.</exception>
    public Task OrderSwitchAsync(string store, string server, SwitchOrder order, CancellationToken cancellationToken) => ChangeAsync(
        store, server,
        (table, known) =>
        {
            RequireStandby(store, table);
            if (table.Servers.FirstOrDefault(other => other != known && other.Switch != SwitchOrder.None) is { } wanted)
            {
                throw new InvalidOperationException($"The users of {store} are being given to {wanted.Name}. Wait until that has ended.");
            }

            var isForced = order == SwitchOrder.Forced;
            return known == table.Serving
                ? known with { Promote = isForced ? 0 : known.Promote }
                : WithoutRest(known) with { Switch = order, IsBehind = known.IsBehind && !isForced };
        },
        cancellationToken);

    /// <summary>Takes back the order for a planned switch. Returns false if the switch has begun, so that the proxies decide its end.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<bool> CancelSwitchAsync(string store, string server, CancellationToken cancellationToken)
    {
        var hasBegun = false;
        await ChangeAsync(
            store, server,
            (table, known) =>
            {
                hasBegun = table.Servers[table.NextOf(0)] == known;
                return hasBegun ? known : known with { Switch = SwitchOrder.None };
            },
            cancellationToken);
        return !hasBegun;
    }

    /// <summary>
    /// Lets one store change its servers without a proxy, until that proxy is back. Only for a store with a standby, whose servers
    /// share no files. Returns false if the proxy has written its key meanwhile.
    /// </summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<bool> TryWaiveAsync(string store, string node, CancellationToken cancellationToken)
    {
        var pair = (await _consul.Kv.GetAsync(_keys.Member(node), new ConsulQuery(Consistent: true), cancellationToken)).Value;
        var before = pair is null ? new MemberDocument() : MemberDocument.Read(pair);
        var after = before with { Waived = [.. (before.Waived ?? []).Union([store])] };
        var value = JsonSerializer.SerializeToUtf8Bytes(after, RoutingJson.Default.MemberDocument);
        return await KvCas.WriteAsync(_consul, _keys.Member(node), value, pair?.ModifyIndex ?? 0, cancellationToken) is not null;
    }

    /// <summary>Lists the proxies whose confirmation is needed before users can move to another server. The value is true if the proxy is running.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<IReadOnlyDictionary<string, bool>> MembersAsync(CancellationToken cancellationToken)
    {
        var members = (await Roster.ReadAsync(_consul, _keys, cancellationToken)).Entries.Where(entry => entry.Member is not null);
        return members.ToDictionary(entry => entry.Node, entry => entry.IsRunning, StringComparer.Ordinal);
    }

    private static PlaceServer WithoutRest(PlaceServer server) =>
        server.Rest is { Minutes: > 0 } ? server with { Rest = new ServerRest(server.Since, 0) } : server;

    private static void RequireStandby(string store, PlaceTable table)
    {
        if (table.Serving is null)
        {
            throw new InvalidOperationException($"{store} has no standby: its servers share their mailboxes. See 'mailproxy servers drain'.");
        }
    }

    private async Task ChangeAsync(string store, string server, Func<PlaceTable, PlaceServer, PlaceServer> changeOf, CancellationToken stop)
    {
        while (true)
        {
            var pair = (await _consul.Kv.GetAsync(_keys.Table(store), new ConsulQuery(Consistent: true), stop)).Value
                ?? throw new InvalidOperationException($"The proxies do not keep the users of {store} on one server each yet.");
            if (!PlaceTableFormat.TryRead(pair.Value, out var table, out var problem))
            {
                throw new InvalidOperationException($"Consul key {pair.Key} cannot be read: {problem}.");
            }

            if (table.IndexOf(server) is var index && index == PlaceTable.None)
            {
                throw new InvalidOperationException(
                    $"{store} has no server '{server}'. It has: {string.Join(", ", table.Servers.Select(known => known.Name))}.");
            }

            // The field By names the proxy that last wrote the table. That proxy is the first to act on a change. By is kept here, so that the same proxy
            // carries out this change.
            var change = new PlaceChange(table, table.By);
            change.Servers[index] = changeOf(table, table.Servers[index]);
            if (change.Servers[index] == table.Servers[index]
                || await KvCas.WriteAsync(_consul, _keys.Table(store), PlaceTableFormat.Write(change.Done()), pair.ModifyIndex, stop) is not null)
            {
                return;
            }
        }
    }

    private static string StateOf(PlaceServer server, PlaceTable table) => server switch
    {
        { Switch: not SwitchOrder.None } => "switching",
        { IsDrained: true, State: ServerState.Up or ServerState.Closing } => "draining",
        { IsDrained: true, State: ServerState.Gone, Fence: 0 } => "drained",
        { State: ServerState.Up, Promote: > 0 } => "promoting",
        { State: ServerState.Up, IsBehind: true } => "behind",
        { State: ServerState.Up } when table.Serving is { } serving && serving != server => "standby",
        _ => server.State.ToString().ToLowerInvariant(),
    };

    private static IEnumerable<ServerLook> Servers(PlaceTable? table, IReadOnlyList<StoreInstance> listed, Func<string, CatchUpRecord> runsOf)
    {
        var counts = table?.Counts() ?? [];
        foreach (var (index, server) in (table?.Servers ?? []).Index())
        {
            var instance = listed.FirstOrDefault(instance => instance.Node == server.Name);
            var why = server.Why.Length > 0 ? server.Why : instance?.Detail ?? "not listed in Consul";
            if (server is { State: ServerState.Gone, IsDrained: false, Rest: { Minutes: > 0 } rest })
            {
                why += string.Create(CultureInfo.InvariantCulture, $"; it is tried again at {rest.Until.UtcDateTime:u}, or after 'mailproxy servers online'");
            }

            if (table!.Serving is { } serving && serving != server)
            {
                why = runsOf(server.Name).AddTo(why);
            }

            yield return new ServerLook(server.Name, instance?.Address, instance?.Weight ?? 0, StateOf(server, table), server.Since, why, counts[index])
            {
                IsBehind = server.IsBehind,
                AwaitsFence = server is { State: ServerState.Leaving, Fence: > 0 },
                IsWaiting = server.Switch != SwitchOrder.None || server.Promote > 0,
            };
        }

        foreach (var instance in listed.Where(instance => table is null || table.IndexOf(instance.Node) == PlaceTable.None))
        {
            yield return new ServerLook(instance.Node, instance.Address, instance.Weight, instance.IsOut ? "out" : "new", null, instance.Detail, 0);
        }
    }
}
