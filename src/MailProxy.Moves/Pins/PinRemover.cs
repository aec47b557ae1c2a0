using System.Collections.Concurrent;
using MailProxy.Directory.Homes;

namespace MailProxy.Moves.Pins;

/// <summary>
/// The two steps that remove pins: the homes are written, and later the pins that no proxy needs are deleted. Each step throws <see cref="MoveException"/> if
/// it could do nothing.
/// </summary>
internal sealed class PinRemover(MoveContext context)
{
    /// <summary>The most pins for one step.</summary>
    public const int Chunk = 500;

    private const int LookUpsAtOnce = 8;

    private IReadOnlySet<string>? _twins;

    /// <summary>Finds out before any change whether homes can be written and every proxy can be asked.</summary>
    public async Task CheckAsync(bool writes, CancellationToken stop)
    {
        if (writes)
        {
            await AskWriterAsync(async writer =>
            {
                await writer.CheckAsync(stop);
                return true;
            });
        }

        await AskProxiesAsync(await context.Routes.Proxies.ListAsync(stop), [], isDryRun: true, stop);
    }

    /// <summary>Makes the other rules lead to each pin's store, as far as that is allowed.</summary>
    public async Task<IReadOnlyList<RetiringPin>> PrepareAsync(IReadOnlyList<RetiringPin> pins, bool isDryRun, CancellationToken stop)
    {
        _twins ??= await context.Routes.Pins.TwinsAsync(stop);
        var users = new ConcurrentDictionary<string, Directory.DirectoryUser?>();
        await Parallel.ForEachAsync(
            pins, new ParallelOptions { MaxDegreeOfParallelism = LookUpsAtOnce, CancellationToken = stop },
            async (pin, cancel) => users[pin.User] = await context.RereadAsync(pin.User, cancel));
        return await (isDryRun || !pins.Any(pin => pin.MayWrite) ? WriteAsync(pins, users, isDryRun, stop)
            : context.Routes.Homes.WriteAsync(context.Operator, held => WriteAsync(pins, users, isDryRun, held), stop));
    }

    /// <summary>Deletes the prepared pins that no proxy needs, unless they have changed since.</summary>
    public async Task<IReadOnlyList<RetiringPin>> RemoveAsync(IReadOnlyList<RetiringPin> pins, bool isDryRun, CancellationToken stop)
    {
        await (isDryRun ? Task.CompletedTask : context.Routes.Homes.AwaitFreeAsync(stop));
        var known = await context.Routes.Proxies.ListAsync(stop);
        if ((await context.Routes.Proxies.ListCopiesAsync(stop)).Except(known.Keys).FirstOrDefault() is { } resting)
        {
            var reason = $"{resting} is stopped, and its own copy of the users may have the old home. "
                + $"Update that copy and start it, or if it is gone for good, run 'mailproxy proxies forget {ShellWord.Of(resting)}'";
            return [.. pins.Select(pin => pin with { Stays = reason, WaitsForProxy = true })];
        }

        var unsettled = await context.Routes.UnsettledHomes.ListAsync(tidies: !isDryRun, stop);
        var needed = await AskProxiesAsync(known, pins.ToDictionary(pin => pin.User, pin => pin.Store), isDryRun, stop);
        foreach (var pin in pins)
        {
            foreach (var (home, key) in unsettled[pin.User].Where(write => write.Home != pin.Store))
            {
                needed[pin.User] = $"an earlier write of the home {home} got no answer, and may still happen. If it cannot, delete {key}";
            }
        }

        var needless = pins.Where(pin => !needed.ContainsKey(pin.User)).Select(pin => KeyValuePair.Create(pin.User, pin.Entry!)).ToList();
        var changed = isDryRun ? [] : await context.Routes.Pins.DropAsync(needless, stop);
        return [.. pins.Select(
            pin => pin with { Stays = needed.GetValueOrDefault(pin.User), IsOutdated = changed.Contains(pin.User), WaitsForProxy = false })];
    }

    private async Task<IReadOnlyList<RetiringPin>> WriteAsync(
        IReadOnlyList<RetiringPin> pins, ConcurrentDictionary<string, Directory.DirectoryUser?> users, bool isDryRun, CancellationToken stop)
    {
        // The pins are read after the homes. If another command moves a user meanwhile, the pin differs, or the old home does.
        var entries = await context.Routes.Pins.ReadAsync([.. pins.Select(pin => pin.User)], stop);
        var judged = pins.Select(pin => Judge(pin, users[pin.User], entries.GetValueOrDefault(pin.User))).ToList();
        List<HomeChange> changes = [.. judged.Where(pin => pin.IsWritten).Select(pin => new HomeChange(pin.User, pin.Store, users[pin.User]!.Home))];
        var refused = changes.Count == 0 || isDryRun ? null
            : await AskWriterAsync(writer => context.Routes.UnsettledHomes.WriteAsync(changes, () => writer.WriteAsync(changes, stop), stop));
        return judged.ConvertAll(pin => refused?.GetValueOrDefault(pin.User) is { } reason ? pin with { IsWritten = false, Stays = reason } : pin);
    }

    private RetiringPin Judge(RetiringPin pin, Directory.DirectoryUser? user, PinEntry? entry)
    {
        pin = pin with { Entry = entry, Stays = null, IsWritten = false, IsOutdated = entry?.Pin != new Pin(pin.Store) };
        return pin.IsOutdated ? pin
            : _twins!.Contains(pin.User) ? pin with { Stays = "Consul has another pin for this user, in another spelling" }
            : context.NodeOf(pin.Store) is null ? pin with { Stays = $"Consul lists no store {pin.Store}" }
            : user is null ? pin with { Stays = "the directory does not know this user" }

            // A directory that names an address is judged by the proxies, which know the stores' addresses.
            : (user.Address is not null && user.Home is null && !pin.MayWrite) || user.Home == pin.Store
                || (context.StoreWithoutPin(pin.User, user.Home) == pin.Store && !pin.WantsHome) ? pin
            : pin.MayWrite ? pin with { IsWritten = true, OldHome = user.Home }
            : pin with { Stays = $"without the pin, the {(user.Home is null ? "domain or slot" : "home")} leads elsewhere" };
    }

    private async Task<T> AskWriterAsync<T>(Func<IHomeWriter, Task<T>> ask)
    {
        try
        {
            return await ask(context.PinTools.Homes ?? throw new MoveException("No home can be written: set Homes:Write (docs/pins.md)."));
        }
        catch (IOException exception)
        {
            throw new MoveException($"Homes cannot be written: {exception.Message.TrimEnd('.')}.", exception);
        }
    }

    // A proxy that is cut off from Consul is no longer listed as running, but it serves users from its cache. So every proxy counts of which Consul knows.
    private async Task<Dictionary<string, string>> AskProxiesAsync(
        IReadOnlyDictionary<string, ProxyDocument?> known, Dictionary<string, string> pins, bool isDryRun, CancellationToken stop)
    {
        var answers = (await context.PinTools.Proxies.AskAsync(pins, isDryRun, stop)).ToLookup(answer => answer.Node);
        var silent = answers.SelectMany(node => node).Where(answer => answer.Needed is null).Select(answer => $"{answer.Node}: {answer.Problem}")
            .Concat(ServingProxies.NotReady(known, node => answers[node].Any(answer => answer.Needed is null) || Covers(answers[node], pins.Count))
                .Select(node => known.Count == 0 ? node : $"{node}: it is registered, but not running or cut off from Consul"));
        if (silent.FirstOrDefault() is { } first)
        {
            throw new MoveException($"Pins are removed only when every proxy has answered. {first.TrimEnd('.')}.");
        }

        return answers.SelectMany(node => node).SelectMany(answer => answer.Needed!.Select(one => (one.Key, Reason: $"{answer.Node}: {one.Value}")))
            .DistinctBy(one => one.Key).ToDictionary(one => one.Key, one => one.Reason);
    }

    private static bool Covers(IEnumerable<PinTestimony> answers, int pins) => answers.Any() && answers.Sum(answer => answer.Asked.Count) == pins;
}
