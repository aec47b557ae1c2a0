namespace MailProxy.Store.Engine.Moves;

/// <summary>Tells what the store has of each user. It reads the database, so that a search displaces no user from the cache.</summary>
internal sealed class Holdings(StoreParts parts)
{
    private const int PageUsers = 1_000;

    // With so many messages, a page takes about a second.
    private const long PageMessages = 500_000;

    public Holding Of(string user)
    {
        var record = parts.Gate.Record(user);
        var mailboxes = MailboxesOf(user);
        var scripts = parts.Filters.ReadScripts(user)?.Texts.Count ?? 0;
        var hasOwn = mailboxes.Count > 0 || scripts > 0;
        var (inbox, skipped) = mailboxes.TryGetValue("INBOX", out var found) ? CountersOf(found) : default;
        return new(user)
        {
            Own = hasOwn ? Weigh(mailboxes) with { Scripts = scripts } : null,
            Inbox = inbox,
            Skipped = skipped,
            Arrival = record.Activated,
            Departure = record.Fence?.Move,
            Staged = record.Stage is null ? null : Weigh(MailboxesOf(StagedCopy.StagedUserOf(user))),
            RefersTo = record.Fence?.To.Store,
            MergedInto = record.Fence?.MergedInto,
        };
    }

    /// <summary>True if the user has neither a message nor a script.</summary>
    public bool IsEmpty(string user) => parts.Filters.ReadScripts(user) is null
        && MailboxesOf(user).Values.All(mailbox => mailbox.Id == 0 || parts.Database.ReadMessages(mailbox.Id, most: 1).Count == 0);

    /// <param name="after">An empty string for the first page.</param>
    public HoldingPage ReadPage(string after, CancellationToken stop)
    {
        // Names that begin with U+0001 are those of staged copies.
        var start = after.Length == 0 ? [2] : StoreKeys.BehindUser(after);
        var names = NamesIn(StoreTable.Mailboxes, start).Union(NamesIn(StoreTable.Moves, start)).Order(NameOrder.Instance).ToList();
        List<Holding> page = [];
        long counted = 0;
        foreach (var (index, user) in names.Index())
        {
            if (index == PageUsers || counted > PageMessages)
            {
                return new(page, names[index - 1]);
            }

            stop.ThrowIfCancellationRequested();
            var holding = Of(user);
            counted += (holding.Own?.Messages ?? 0) + (holding.Staged?.Messages ?? 0);
            if (holding is not { Own: null, Staged: null, RefersTo: null })
            {
                page.Add(holding);
            }
        }

        return new(page, null);
    }

    // One name more than a page has shows that another page follows.
    private List<string> NamesIn(StoreTable table, byte[] start)
    {
        List<string> names = [];
        parts.Database.Scan(table, start, null, (key, _) =>
        {
            var user = table == StoreTable.Moves ? Encoding.UTF8.GetString(key) : StoreKeys.UserOf(key);
            if (names.Count == 0 || names[^1] != user)
            {
                names.Add(user);
            }

            return names.Count <= PageUsers;
        });
        return names;
    }

    private Dictionary<string, MailboxRecord> MailboxesOf(string user) => parts.Database
        .ReadAll(StoreTable.Mailboxes, StoreKeys.Name(user, ""), (key, value) => (StoreKeys.NameOf(key), StoreRecords.ReadMailbox(value)))
        .ToDictionary();

    // UIDs that a setback has skipped were never given out, and would make a restored mailbox look newer than its old copy.
    private (InboxCounters? Inbox, SkippedUids? Skipped) CountersOf(MailboxRecord inbox)
    {
        var counters = parts.Database.ReadCounters(inbox.Id);
        if (counters.UidFloor == 0 || counters.UidNext < counters.UidFloor)
        {
            return (new(inbox.UidValidity, counters.UidNext), null);
        }

        uint aboveLast = 1;
        parts.Database.Scan(StoreTable.Messages, StoreKeys.Number(inbox.Id), (key, _) =>
        {
            var uid = StoreKeys.UidOf(key);
            if (uid >= counters.UidFloor)
            {
                return false;
            }

            aboveLast = uid + 1;
            return true;
        });
        var uidNext = counters.UidNext == counters.UidFloor ? aboveLast : counters.UidNext;
        return (new(inbox.UidValidity, uidNext), new(aboveLast, counters.UidFloor));
    }

    private MailSize Weigh(Dictionary<string, MailboxRecord> mailboxes)
    {
        long messages = 0;
        long octets = 0;
        var newest = DateTimeOffset.MinValue;
        foreach (var mailbox in mailboxes.Values.Where(mailbox => mailbox.Id != 0))
        {
            parts.Database.Scan(StoreTable.Messages, StoreKeys.Number(mailbox.Id), (_, value) =>
            {
                messages++;
                octets += StoreRecords.ReadSize(value);
                var date = StoreRecords.ReadDate(value);
                newest = date > newest ? date : newest;
                return true;
            });
        }

        return new(messages, octets, messages == 0 ? null : newest);
    }
}
