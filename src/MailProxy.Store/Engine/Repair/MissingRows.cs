using MailProxy.Store.Engine.Archive;

namespace MailProxy.Store.Engine.Repair;

/// <summary>
/// Finds rows that the database has lost, by the rows that refer to them. The store may be serving meanwhile, so a first look gives only
/// suspects, and each is looked at again. It needs 8 octets of memory for each message.
/// </summary>
internal sealed class MissingRows(StoreDatabase database)
{
    // A message that is moved during a scan can escape it.
    private const int FurtherScans = 2;

    /// <summary>Returns a sentence for each finding.</summary>
    public IEnumerable<string> Find() => InNamedMailboxes().Concat(WithoutName()).Concat(OfLinks());

    private IEnumerable<string> InNamedMailboxes()
    {
        foreach (var (key, value) in database.Rows(StoreTable.Mailboxes))
        {
            var (user, id) = (StoreKeys.UserOf(key), StoreRecords.ReadMailbox(value).Id);

            // A copy for a move does not count its messages.
            if (id == 0 || StagedCopy.IsStagedUser(user))
            {
                continue;
            }

            if (Compare(id) is { } first && first == Compare(id) && value.AsSpan().SequenceEqual(database.Get(StoreTable.Mailboxes, key)))
            {
                yield return $"{user}, {StoreKeys.NameOf(key)}: {first.Text}".ReplaceLineEndings(" ");
            }
        }
    }

    // Returns null if the counters fit the messages, or if the mailbox has changed meanwhile.
    private Mismatch? Compare(ulong mailbox)
    {
        var key = StoreKeys.Number(mailbox);
        if (database.Get(StoreTable.Counters, key) is not { } row)
        {
            return new(0, "The database has lost its counters.");
        }

        var (counters, found) = (StoreRecords.ReadCounters(row), CountMessages(mailbox));
        if (counters.Usage is not { } usage || usage.Messages == found || !row.AsSpan().SequenceEqual(database.Get(StoreTable.Counters, key)))
        {
            return null;
        }

        return new(counters.HighestModSeq, $"It should have {usage.Messages} messages, but the database has {found}.");
    }

    private IEnumerable<string> WithoutName()
    {
        HashSet<ulong> suspects = [.. MailboxesIn(StoreTable.Counters), .. MailboxesIn(StoreTable.Messages)];
        for (var scan = 0; scan <= FurtherScans && suspects.Count > 0; scan++)
        {
            suspects.ExceptWith(database.Rows(StoreTable.Mailboxes).Select(row => StoreRecords.ReadMailbox(row.Value).Id));
        }

        // A deleted mailbox keeps its mark until its last message is gone. So the mark is read first.
        foreach (var id in suspects.Where(id => database.Get(StoreTable.Garbage, StoreKeys.Garbage(new(GarbageKind.Mailbox, id))) is null))
        {
            var messages = CountMessages(id);
            if (messages > 0 || database.Get(StoreTable.Counters, StoreKeys.Number(id)) is not null)
            {
                yield return $"The database has lost the name and the user of a mailbox. Messages in it: {messages}.";
            }
        }
    }

    // Each link has a row in the table of structures, and one message or one entry of the archive that uses it.
    private IEnumerable<string> OfLinks()
    {
        var used = UsedLinks().ToList();
        used.Sort();
        var isDescribed = new System.Collections.BitArray(used.Count);
        HashSet<ulong> unused = [];
        foreach (var link in database.Rows(StoreTable.Structures).Select(row => StoreKeys.NumberOf(row.Key)))
        {
            if (used.BinarySearch(link) is >= 0 and var index)
            {
                isDescribed[index] = true;
            }
            else
            {
                unused.Add(link);
            }
        }

        var undescribed = used.Where((link, index) => !isDescribed[index] && !HasStructure(link)).ToHashSet();
        if (undescribed.Count > 0)
        {
            undescribed.IntersectWith(UsedLinks());
        }

        for (var scan = 0; scan < FurtherScans && unused.Count > 0; scan++)
        {
            unused.ExceptWith(UsedLinks());
        }

        if (unused.Count(HasStructure) is > 0 and var homeless)
        {
            yield return $"Messages whose content is there, but that are in no mailbox: {homeless}.";
        }

        if (undescribed.Count > 0)
        {
            yield return $"Messages whose structure the database has lost: {undescribed.Count}.";
        }
    }

    private bool HasStructure(ulong link) => database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null;

    private IEnumerable<ulong> UsedLinks() => database.Rows(StoreTable.Messages).Select(row => StoreRecords.ReadMessage(0, row.Value).Link)
        .Concat(ArchiveIndex.OnStore(database).Select(entry => entry.Link));

    private IEnumerable<ulong> MailboxesIn(StoreTable table) => database.Rows(table).Select(row => StoreKeys.NumberOf(row.Key));

    private long CountMessages(ulong mailbox)
    {
        long count = 0;
        database.Scan(StoreTable.Messages, StoreKeys.Number(mailbox), (_, _) => ++count > 0);
        return count;
    }

    private sealed record Mismatch(ulong ModSeq, string Text);
}
