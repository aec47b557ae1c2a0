using System.Buffers.Binary;

namespace MailProxy.Laboratory.Formats;

/// <summary>An mbox with an index file. Deliveries only append, so a login reads only the part of the mailbox that is not in the index yet.</summary>
/// <param name="isStatusApart">True if only the index says which messages were read. Then reading a message does not change the mailbox.</param>
internal sealed class IndexedMbox(string folder, bool isStatusApart) : MboxFormat(folder)
{
    // The size of an index entry. An entry holds a message's offset, length and status, and has room for a UIDL.
    private const int EntryOctets = 64;

    protected override List<byte[]> LogIn(string path, Func<int, bool> isDeleted)
    {
        using var index = OpenOrCreate(path + ".index");
        List<MboxEntry> known = [.. Read(index, 0, RandomAccess.GetLength(index)).Chunk(EntryOctets).Select(ReadEntry)];
        var end = known.Count == 0 ? 0 : known[^1].Offset + known[^1].Length;
        if (new FileInfo(path).Length == end && !known.Where((_, number) => isDeleted(number)).Any())
        {
            return [];
        }

        using var mailbox = OpenOrCreate(path);
        List<MboxEntry> entries = [.. known, .. Parse(Read(mailbox, end, RandomAccess.GetLength(mailbox) - end), end)];
        List<byte[]> fetched = [.. entries.Where(entry => !entry.IsRead).Select(entry => MessageIn(Read(mailbox, entry.Offset, entry.Length)))];

        // The mailbox is rewritten, starting at its first changed message.
        var unchanged = entries.TakeWhile((entry, number) => !isDeleted(number) && (entry.IsRead || isStatusApart)).Count();
        List<MboxEntry> after = [.. entries.Take(unchanged)];
        if (unchanged < entries.Count)
        {
            Locked(path, () =>
            {
                var at = entries[unchanged].Offset;
                List<byte[]> moved = [];
                foreach (var entry in entries.Where((_, number) => number >= unchanged && !isDeleted(number)))
                {
                    var octets = Read(mailbox, entry.Offset, entry.Length);
                    moved.Add(isStatusApart ? octets : MarkedAsRead(octets));
                    after.Add(new(at, moved[^1].Length, true));
                    at += moved[^1].Length;
                }

                Files.Write(mailbox, [.. moved.SelectMany(octets => octets)], entries[unchanged].Offset);
                Files.Truncate(mailbox, at);
                Files.Sync(mailbox);
            });
        }

        // The index needs an fsync if it is the only record of which messages were read. Otherwise the index is just a cache.
        var first = Math.Min(unchanged, known.Count);
        Files.Write(index, [.. after.Skip(first).SelectMany(WriteEntry)], first * EntryOctets);
        if (after.Count < known.Count)
        {
            Files.Truncate(index, after.Count * EntryOctets);
        }

        if (isStatusApart)
        {
            Files.Sync(index);
        }

        return fetched;
    }

    private static MboxEntry ReadEntry(byte[] entry) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(entry), BinaryPrimitives.ReadInt32LittleEndian(entry.AsSpan(8)), entry[12] == 1);

    // Every entry is marked as read, because each login reads all new messages.
    private static byte[] WriteEntry(MboxEntry entry)
    {
        var octets = new byte[EntryOctets];
        BinaryPrimitives.WriteInt64LittleEndian(octets, entry.Offset);
        BinaryPrimitives.WriteInt32LittleEndian(octets.AsSpan(8), entry.Length);
        octets[12] = 1;
        return octets;
    }
}
