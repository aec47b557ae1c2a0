using System.Collections.Concurrent;

namespace MailProxy.Moves.Pins;

/// <summary>Finds pins that are older than a move, as after a restore of Consul. Only a reference store can tell that a user has left it.</summary>
internal sealed class StalePins(MoveContext context)
{
    private const int AtOnce = 8;

    private readonly ConcurrentDictionary<string, string> _silentStores = new();

    /// <summary>Returns the pins. One stays if its store says that the user has left, or does not answer.</summary>
    public async Task<IReadOnlyList<RetiringPin>> SetAsideAsync(IReadOnlyList<RetiringPin> pins, CancellationToken stop)
    {
        var judged = new RetiringPin[pins.Count];
        await Parallel.ForAsync(
            0, pins.Count, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stop },
            async (i, cancel) => judged[i] = pins[i] with { Stays = _silentStores.GetValueOrDefault(pins[i].Store) ?? await DoubtAsync(pins[i], cancel) });
        return judged;
    }

    private async Task<string?> DoubtAsync(RetiringPin pin, CancellationToken stop)
    {
        if (context.NodeOf(pin.Store) is not { } store || StoreKinds.Of(store) != StoreKind.Reference || await context.RereadAsync(pin.User, stop) is null)
        {
            return null;
        }

        try
        {
            return await context.Clients.AskAsync(store, client => client.GetAsync(pin.User, stop)) is { Serving: UserServing.Fenced, To: { } elsewhere }
                ? $"{pin.Store} says that the user has moved to {elsewhere.Store}, so correct or delete the pin" : null;
        }
        catch (MoveException exception)
        {
            return _silentStores.GetOrAdd(pin.Store, $"{pin.Store} does not tell whether its users have moved: {exception.Message.TrimEnd('.')}");
        }
    }
}
