using MailProxy.Moves.Bulk;
using MailProxy.Runtime;

namespace MailProxy.Moves.Room;

/// <summary>Counts down the free space of the stores that take users, so that no move begins that would overfill one.</summary>
internal sealed class RoomGuard(MoveContext context, Action<string> say)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, StoreRoom?> _measured = [];
    private readonly Dictionary<string, long> _taken = [];
    private readonly HashSet<string> _counted = [];

    /// <summary>Measures a store once for each command. Returns null if its free space is not known.</summary>
    public async Task<StoreRoom?> MeasureAsync(string store, CancellationToken stop)
    {
        if (!_measured.TryGetValue(store, out var room) && context.NodeOf(store) is { } node
            && (StoreKinds.Of(node) == StoreKind.Reference || StoreRoom.CapacityOf(node) is not null))
        {
            try
            {
                room = await StoreRoom.MeasureAsync(context, node, stop) is { FreeOctets: not null } found ? found : null;
            }
            catch (MoveException exception) when (StoreKinds.Of(node) == StoreKind.Reference)
            {
                // The store still refuses mail when its disk is nearly full.
                say($"The free space of {store} is not known: {exception.Message}");
            }
        }

        lock (_gate)
        {
            return _measured[store] = room;
        }
    }

    /// <exception cref="MoveException">The free space is not known.</exception>
    public async Task<StoreRoom> RequireAsync(string store, CancellationToken stop) => await MeasureAsync(store, stop) ?? throw new MoveException(
        $"The free space of {store} is not known. For a Dovecot, register its capacity and doveadm's port (docs/dovecot.md). Nothing was changed.");

    /// <summary>Returns weights from 0 to 1,000, in proportion to a figure of each store.</summary>
    public async Task<Dictionary<string, int>> WeighAsync(IEnumerable<string> stores, Func<StoreRoom, long> figure, CancellationToken stop)
    {
        var figures = new Dictionary<string, long>();
        foreach (var store in stores)
        {
            figures[store] = figure(await RequireAsync(store, stop));
        }

        var most = figures.Values.Append(1).Max();
        return figures.ToDictionary(one => one.Key, one => (int)Math.Round(1_000.0 * one.Value / most));
    }

    public bool Knows(string store)
    {
        lock (_gate)
        {
            return _measured.GetValueOrDefault(store) is not null;
        }
    }

    /// <summary>Takes room for a user, once. The room is not given back, because a failed move may leave its copy.</summary>
    /// <exception cref="MoveException">The store has too little.</exception>
    public void Take(string store, string user, long octets)
    {
        lock (_gate)
        {
            if (_measured.GetValueOrDefault(store)?.FreeOctets - _taken.GetValueOrDefault(store) is { } left && !_counted.Contains(user))
            {
                _taken[store] = octets <= left ? _taken.GetValueOrDefault(store) + octets : throw new MoveException(
                    $"{store} has free space for {Amount.Size(left)} more, and the user has {Amount.Size(octets)}");
                _counted.Add(user);
            }
        }
    }
}
