namespace MailProxy.Store.Engine.Archive;

/// <summary>
/// The index of archived messages. A message is archived in the same commit that delivers it. The commit adds the archive's rows, and an extra link (a
/// reference to the message's content). So even after a crash, a message is in the archive if and only if it was delivered.
/// </summary>
internal sealed class ArchiveIndex(DataFolder store)
{
    private const int PageRows = 1_000;

    public bool HasEntries => store.Database.ReadAll(StoreTable.Archive, [], (_, _) => true, 1).Count > 0;

    private ArchiveTarget Target => store.Options.Archive.Target;

    /// <summary>
    /// Returns how many links (references to its content) a message needs: one for each user, and a second one for each user if archiving is on.
    /// </summary>
    public int LinksFor(int users) => Target == ArchiveTarget.None ? users : 2 * users;

    /// <summary>
    /// Archives a message for its users. Call this only after the links (references to the content) for the mailboxes have been made. Otherwise making a link
    /// could still fail, and the archive would have a message that was never delivered.
    /// </summary>
    public void Add(CommitGroup group, MessageDraft draft, List<string> users) => Add(group, [draft], users);

    public void Add(CommitGroup group, MessageDraft[] drafts, List<string> users)
    {
        if (Target == ArchiveTarget.None)
        {
            return;
        }

        var time = store.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var added = drafts.SelectMany(draft => users.Select(user => (new ArchiveEntry(user, time, group.AddLink(draft), draft.Size), draft))).ToList();
        foreach (var (entry, draft) in added)
        {
            group.SetStructure(entry.Link, draft.StructureRecord);
            group.SetRow(StoreTable.Archive, entry.UserKey, entry.Value);
            group.SetRow(StoreTable.Archive, entry.TimeKey(ArchiveEntry.ByAge), []);
            if (Target == ArchiveTarget.S3)
            {
                group.SetRow(StoreTable.Archive, entry.TimeKey(ArchiveEntry.Waiting), []);
            }
        }
    }

    /// <summary>
    /// Returns the messages that a user received from <paramref name="since"/> (inclusive) to <paramref name="until"/> (exclusive), oldest first.
    /// </summary>
    public IEnumerable<ArchiveEntry> Search(string user, DateTimeOffset since, DateTimeOffset until)
    {
        var start = ArchiveEntry.KeyOf(user, since.ToUnixTimeMilliseconds());
        List<ArchiveEntry> page = [];
        do
        {
            page.Clear();
            store.Database.Scan(StoreTable.Archive, start, ArchiveEntry.KeyOf(user, until.ToUnixTimeMilliseconds()), (key, value) =>
            {
                page.Add(ArchiveEntry.Read(key, value));
                return page.Count < PageRows;
            });
            foreach (var entry in page)
            {
                yield return entry;
                start = [.. entry.UserKey, 0];
            }
        }
        while (page.Count == PageRows);
    }

    /// <summary>Returns entries of a list such as <see cref="ArchiveEntry.Waiting"/>, oldest first. They lack their size and object.</summary>
    /// <param name="after">The last entry of the previous page, or null for the first page.</param>
    public List<ArchiveEntry> Page(byte kind, ArchiveEntry? after, int most)
    {
        List<ArchiveEntry> page = [];
        store.Database.Scan(StoreTable.Archive, after is null ? [kind] : [.. after.TimeKey(kind), 0], StoreKeys.Behind([kind]), (key, _) =>
        {
            page.Add(ArchiveEntry.OfTimeKey(key));
            return page.Count < most;
        });
        return page;
    }

    /// <summary>Returns the entries whose content is on the store, and not in a bucket.</summary>
    public static IEnumerable<ArchiveEntry> OnStore(StoreDatabase database) =>
        database.Rows(StoreTable.Archive, "U"u8.ToArray()).Select(row => ArchiveEntry.Read(row.Key, row.Value)).Where(entry => entry.Object.Length == 0);

    /// <summary>Reads an entry again. Returns null if it has been deleted.</summary>
    public ArchiveEntry? Refresh(ArchiveEntry entry) => store.Database.Get(StoreTable.Archive, entry.UserKey) is { } value ? entry.With(value) : null;
}
