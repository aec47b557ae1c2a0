using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>
/// Reads many rows of one mailbox at once. The code that runs for each row uses AggressiveOptimization, because tiered compilation would optimize it only after
/// a million rows had been read.
/// </summary>
internal static class MailboxRows
{
    /// <summary>A mailbox with at least this many messages is read by several threads.</summary>
    public const uint LargeMailbox = 100_000;

    private const int MostThreads = 4;

    // A range scan reads a row about eight times as fast as a lookup by key. So message structures are read with a scan if at least every eighth link in the
    // range is wanted.
    private const ulong ScanStride = 8;

    /// <summary>
    /// Reads the messages whose UID is below UIDNEXT. Later messages may already be in the database, but must not be visible yet.
    /// </summary>
    public static MessageList ReadMessages(StoreDatabase database, ulong mailbox, MailboxCounters counters)
    {
        var (uidNext, modSeqFloor) = (counters.UidNext, counters.ModSeqFloor);
        var parts = (counters.Usage?.Messages ?? uidNext) < LargeMailbox ? 1 : Math.Min(Environment.ProcessorCount, MostThreads);
        var read = new MessageList.Builder[parts];
        if (parts == 1)
        {
            Read(0);
        }
        else
        {
            try
            {
                Parallel.For(0, parts, Read);
            }
            catch (AggregateException errors)
            {
                System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(errors.InnerExceptions[0]);
            }
        }

        return MessageList.Join(read);

        void Read(int part)
        {
            var messages = read[part] = new();
            database.Scan(StoreTable.Messages, KeyOf(part), KeyOf(part + 1), [MethodImpl(MethodImplOptions.AggressiveOptimization)] (key, value) =>
            {
                messages.Add(StoreRecords.ReadMessage(StoreKeys.UidOf(key), value, modSeqFloor));
                return true;
            });
        }

        byte[] KeyOf(int part) => StoreKeys.Message(mailbox, (uint)((long)uidNext * part / parts));
    }

    /// <summary>
    /// Calls a function for each link, in any order. The function gets the link's index in the array, and the message's envelope. Removed links are skipped.
    /// </summary>
    /// <returns>The number of calls.</returns>
    public static int ReadEnvelopes(StoreDatabase database, ulong[] links, Action<int, ReadOnlySpan<byte>> each)
    {
        var found = 0;
        int[] positions = [.. Enumerable.Range(0, links.Length)];
        Array.Sort(links, positions);
        if (links.Length > 0 && links[^1] - links[0] < ScanStride * (ulong)links.Length)
        {
            var next = 0;
            var (start, end) = (StoreKeys.Number(links[0]), StoreKeys.Number(links[^1] + 1));
            database.Scan(StoreTable.Structures, start, end, [MethodImpl(MethodImplOptions.AggressiveOptimization)] (key, value) =>
            {
                for (var link = StoreKeys.NumberOf(key); next < links.Length && links[next] <= link; next++)
                {
                    if (links[next] == link)
                    {
                        each(positions[next], StructureRow.EnvelopeOf(value));
                        found++;
                    }
                }

                return true;
            });
            return found;
        }

        foreach (var (index, row) in database.Get(StoreTable.Structures, Array.ConvertAll(links, StoreKeys.Number)).Index())
        {
            if (row is not null)
            {
                each(positions[index], StructureRow.EnvelopeOf(row));
                found++;
            }
        }

        return found;
    }
}
