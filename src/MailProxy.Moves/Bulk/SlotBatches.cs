namespace MailProxy.Moves.Bulk;

/// <summary>
/// Forms batches from the slots (groups of users) that are to be moved. The number of users in a batch is limited, because each user needs a pin (a route for a
/// single user) in Consul.
/// </summary>
internal static class SlotBatches
{
    /// <summary>Returns the batches in the order of the slots. A slot with more users than the limit gets a separate batch.</summary>
    public static IEnumerable<IReadOnlyList<SlotMove>> Of(IReadOnlyList<SlotMove> moves, Func<int, int> usersOf, int mostUsers)
    {
        var batch = new List<SlotMove>();
        var users = 0;
        foreach (var move in moves)
        {
            var more = usersOf(move.Slot);
            if (batch.Count > 0 && users + more > mostUsers)
            {
                yield return batch;
                (batch, users) = ([], 0);
            }

            batch.Add(move);
            users += more;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }
}
