using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Pairs;

/// <summary>What only this node has, and what a catch-up would overwrite. The node serves nobody, so its rows do not change.</summary>
/// <param name="branch">This node's own part of the history, or null if the histories do not say where it begins.</param>
/// <param name="surveyed">Links, and users with Sieve scripts, that the serving node has said it lacks.</param>
internal sealed class PartedMail(StoreParts parts, Branch? branch, (HashSet<ulong> Links, HashSet<string> Scripts) surveyed)
{
    private const int FlagsPerItem = 1_000;

    private readonly StoreDatabase _database = parts.Database;
    private readonly HashSet<ulong> _found = [];
    private readonly Dictionary<ulong, DamagedItem> _damaged = [];

    /// <summary>Links from this number on were made after the histories parted.</summary>
    public static ulong OwnLinksOf(Branch? branch) => branch?.Next?.FirstLink ?? ulong.MaxValue;

    /// <summary>Writes it all into the folder <c>set-aside</c>, and says so. Returns when it is durable.</summary>
    public async Task SetAsideAsync(string serving, CancellationToken stop)
    {
        var (aside, logger, counts) = (parts.SetAside, parts.Logger, new TransferCounts());
        var items = Mailboxes().Concat(Archive());
        if (items.Any())
        {
            var path = await aside.WriteAsync(aside.NewPath("parted" + SetAside.Backup), file => MailTar.WriteAsync(items.ToAsyncEnumerable(), file, counts, stop));
            logger.LogError(
                "This node has changes that {Serving} lacks, with {Count} messages. They are set aside in {File}, and sent to that node. Run mailproxy store repair "
                + "there to put them back", serving, counts.Messages, path);
        }

        foreach ((var link, var message) in _damaged)
        {
            logger.LogError(
                "A message that only this node had is damaged: {Message} What is left of it is set aside as {File}", message,
                aside.Write(aside.NewPath(LinkName.Format(link) + SetAside.Damaged), file => WriteRemains(file, link, message)));
        }

        // An incomplete copy may have content for which the rows have not arrived. Links of deleted mailboxes are no loss.
        foreach (var link in NodeData.Of(parts).IsComplete ? [] : _database.Rows(StoreTable.Structures).Select(row => StoreKeys.NumberOf(row.Key)))
        {
            if (IsOwn(link) && !_found.Contains(link) && MailExport.ItemOf("", "", default, () => parts.Readers.Open(link))?.Content is { Length: > 0 } content)
            {
                await using (content)
                {
                    logger.LogError(
                        "This node has a message that {Serving} lacks. It is set aside as {File}. Run mailproxy store repair there to put it back", serving,
                        aside.Write(aside.NewPath(LinkName.Format(link) + SetAside.Message), content.CopyTo));
                }
            }
        }
    }

    private bool IsOwn(ulong link) => link >= OwnLinksOf(branch) || surveyed.Links.Contains(link);

    private bool IsWhole(ulong link, MailItem item)
    {
        _found.Add(link);
        _ = item is DamagedItem damaged && _damaged.TryAdd(link, damaged);
        return item is not DamagedItem;
    }

    // The first lines name the message, in the form that SetAside.RecipientOf reads.
    private void WriteRemains(Stream file, ulong link, DamagedItem message)
    {
        file.Write(Encoding.UTF8.GetBytes($"Return-Path: <>\r\nDelivered-To: {message.User}\r\n{SetAside.DamageField}{message.Mailbox}, UID {message.Uid}\r\n\r\n"));
        try
        {
            var path = parts.Folders.LinkPath(link);
            using var content = File.Exists(path) ? File.OpenRead(path) : (Stream?)parts.Readers.Open(link);
            content?.CopyTo(file);
        }
        catch (DamagedContentException damage)
        {
            file.Write(Encoding.UTF8.GetBytes($"\r\n{damage.Message}\r\n"));
        }
    }

    private bool IsChanged(byte[] key) => branch is { Writes: > 0 } && ChangedRows.IsAfter(_database, key, branch.Parted);

    private IEnumerable<MailItem> Mailboxes()
    {
        var user = "";
        foreach ((var key, var value) in _database.Rows(StoreTable.Mailboxes).Where(row => !StagedCopy.IsStagedUser(StoreKeys.UserOf(row.Key))))
        {
            var (isNewUser, record) = (user != (user = StoreKeys.UserOf(key)), StoreRecords.ReadMailbox(value));
            foreach (var item in (isNewUser ? OfUser(user) : []).Concat(record.Id == 0 ? [] : OfMailbox(user, StoreKeys.NameOf(key), record)))
            {
                yield return item;
            }
        }
    }

    private IEnumerable<MailItem> OfUser(string user)
    {
        if (IsChanged(ChangedRows.OfNames(user)))
        {
            yield return new SubscriptionsItem(user, _database.ReadAll(StoreTable.Subscriptions, StoreKeys.Name(user, ""), (key, _) => StoreKeys.NameOf(key)));
        }

        if ((IsChanged(ChangedRows.OfScripts(user)) || surveyed.Scripts.Contains(user)) && parts.Filters.ReadScripts(user) is { } scripts)
        {
            yield return new ScriptsItem(user, scripts);
        }
    }

    private IEnumerable<MailItem> OfMailbox(string user, string name, MailboxRecord record)
    {
        var messages = _database.ReadMessages(record.Id);
        var own = messages.FindAll(message => IsOwn(message.Link));
        _found.UnionWith(messages.Select(message => message.Link).Where(IsOwn));

        // MOVE keeps a message's link, so the table "changed" and the time of saving tell which messages have been moved here.
        if (IsChanged(ChangedRows.OfFlags(record.Id)))
        {
            own = messages.FindAll(message => IsOwn(message.Link) || (message.Entry.Saved > 0 && message.Entry.Saved >= branch!.Next?.Time));
            foreach (var some in messages.Select(message => message.Entry).Chunk(FlagsPerItem))
            {
                yield return new FlagsItem(
                    user, record.UidValidity,
                    Array.ConvertAll(some, one => new FlagsOfMessage(one.Uid, one.Size, one.InternalDate, one.ModSeq, one.Flags, one.Keywords)));
            }
        }

        if (own.Count == 0 && !IsChanged(ChangedRows.OfNames(user)))
        {
            yield break;
        }

        var counters = _database.ReadCounters(record.Id);
        yield return new MailboxItem(user, name, record.SpecialUse, record.UidValidity, counters.UidNext)
        {
            Time = parts.Time.GetUtcNow(),
            HighestModSeq = counters.HighestModSeq,
        };
        foreach (var message in own)
        {
            if (MailExport.ItemOf(user, name, message.Entry, () => Open(message.Link, message.Entry.Size)) is { } item && IsWhole(message.Link, item))
            {
                using var content = item.Content;
                yield return item;
            }
        }
    }

    private IEnumerable<MailItem> Archive()
    {
        foreach (var entry in ArchiveIndex.OnStore(_database).Where(entry => IsOwn(entry.Link)))
        {
            if (MailExport.ItemOf(entry.User, StoreVerify.ArchiveName, default, () => Open(entry.Link, entry.Size)) is { } item && IsWhole(entry.Link, item))
            {
                using var content = item.Content;
                yield return new ArchivedItem(entry.Id, DateTimeOffset.FromUnixTimeMilliseconds(entry.Time), entry.Size, "", entry.User) { Content = content };
            }
        }
    }

    // An incomplete copy has rows of messages whose content has not arrived. They have no structure.
    private MessageContent? Open(ulong link, long size) => _database.Get(StoreTable.Structures, StoreKeys.Number(link)) is null ? null
        : parts.Readers.Open(link, size) ?? throw new DamagedContentException("Its content is missing.");
}
