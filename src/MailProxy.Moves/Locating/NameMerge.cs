using System.Runtime.CompilerServices;

namespace MailProxy.Moves.Locating;

/// <summary>Merges the stores' sorted lists and the directory's, so that only a page of each reference store is in memory.</summary>
internal static class NameMerge
{
    /// <param name="others">More names, in any order.</param>
    public static async IAsyncEnumerable<ListedUser> ReadAsync(
        IReadOnlyList<StoreList> lists, IEnumerable<string> others, [EnumeratorCancellation] CancellationToken stop)
    {
        var heads = new PriorityQueue<StoreList?, string>(NameOrder.Instance);
        heads.EnqueueRange(others.Select(name => ((StoreList?)null, name)));
        foreach (var list in lists)
        {
            await AdvanceAsync(list);
        }

        while (heads.TryPeek(out _, out var name))
        {
            var user = new ListedUser(name);
            while (heads.TryPeek(out var list, out var next) && next == name)
            {
                heads.Dequeue();
                if (list is not null)
                {
                    user.Note(list, list.Take());
                    await AdvanceAsync(list);
                }
            }

            yield return user;
        }

        async ValueTask AdvanceAsync(StoreList list)
        {
            if (await list.PeekAsync(stop) is { } first)
            {
                heads.Enqueue(list, first);
            }
        }
    }
}
