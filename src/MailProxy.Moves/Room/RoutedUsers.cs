using System.Collections.Concurrent;

namespace MailProxy.Moves.Room;

/// <summary>Counts the directory's users by their stores. A Dovecot that lists its users by their homes lists nobody without its volume.</summary>
internal static class RoutedUsers
{
    private const int AtOnce = 8;

    /// <summary>The result is empty if the directory cannot list its users.</summary>
    public static async Task<IReadOnlyDictionary<string, long>> CountAsync(MoveContext context, CancellationToken stop)
    {
        var counts = new ConcurrentDictionary<string, long>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stop };
        await Parallel.ForEachAsync(await context.ListDirectoryAsync(stop) ?? [], options, async (name, cancel) =>
        {
            if (await context.RereadAsync(name, cancel) is { } user && context.Router.Route(name, user.Home).StoreId is { } store)
            {
                counts.AddOrUpdate(store, 1, (_, count) => count + 1);
            }
        });
        return counts;
    }
}
