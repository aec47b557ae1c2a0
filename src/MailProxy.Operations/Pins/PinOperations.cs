using MailProxy.Moves.Ledger;
using MailProxy.Moves.Pins;
using MailProxy.Routing.Rules;

namespace MailProxy.Operations.Pins;

/// <summary>The commands below <c>mailproxy pins</c>. See docs/pins.md.</summary>
internal static class PinOperations
{
    private const int MostReasons = 20;

    public static async Task<PinsAnswer> ListAsync(OperationCall call, PinsRequest request)
    {
        var pins = (await ReadAsync(call)).Where(pin => request.Store is null || pin.Store == request.Store).ToList();
        return new(pins.Count, Count(pin => pin.Kind), Count(pin => pin.Store), [.. pins.Take(request.Limit)]);

        SortedDictionary<string, int> Count(Func<PinLine, string> key) => new(pins.CountBy(key).ToDictionary(), StringComparer.Ordinal);
    }

    // Of several spellings of a name, the proxies use the one in lower case, or else the first.
    public static async Task<ExportedPins> ExportAsync(OperationCall call, ExportPinsRequest request) => new(
    [
        .. (await ReadAsync(call)).Where(pin => !pin.User.Any(char.IsControl)).GroupBy(pin => PinLedger.Canonical(pin.User))
            .Select(same => (User: same.Key, Pin: same.FirstOrDefault(pin => pin.User == same.Key) ?? same.First()))
            .Where(one => one.Pin.Kind == "plain").Select(one => new PinnedHome(one.User, one.Pin.Store)),
    ]);

    public static async Task<PrunedPins> PruneAsync(OperationCall call, PrunePinsRequest request)
    {
        await using var context = call.Cluster.OpenMoves(call.Operator);
        var pins = await new PinPrune(context, request.Write, request.DryRun, call.Notes.WriteLine).RunAsync(call.Stop);
        var kept = pins.Where(pin => !pin.IsOnItsWay).GroupBy(pin => pin.Stays ?? "somebody has changed the pin meanwhile")
            .Select(same => new KeptPins(same.Key, same.Count(), same.First().User)).OrderByDescending(same => same.Count).ToList();
        if (kept.Count > MostReasons)
        {
            kept = [.. kept.Take(MostReasons), new("other reasons", kept.Skip(MostReasons).Sum(same => same.Count), kept[MostReasons].Example)];
        }

        return new(request.DryRun, pins.Count(pin => pin.IsOnItsWay), pins.Count(pin => pin.IsWritten), kept);
    }

    private static async Task<IEnumerable<PinLine>> ReadAsync(OperationCall call)
    {
        using var routes = call.Cluster.Settings.Routing.Mode == RoutingMode.Consul
            ? new RouteLedgers(call.Cluster.Settings.Consul, call.Cluster.Time)
            : throw new OperationException($"{call.Cluster.File.Path}: Routing:Mode is static, so there are no pins in Consul.");
        return (await routes.Pins.ListAsync(call.Stop)).OrderBy(entry => entry.Key, StringComparer.Ordinal)
            .Select(entry => new PinLine(entry.Key, entry.Value.Pin.Store, KindOf(entry.Value.Pin), entry.Value.Pin.Moving, entry.Value.Pin.Server));
    }

    private static string KindOf(Pin pin) =>
        pin.Moving is not null || pin.Move is not null ? "moving" : pin.State == PinState.Held ? "held" : pin.Server is not null ? "server" : "plain";
}
