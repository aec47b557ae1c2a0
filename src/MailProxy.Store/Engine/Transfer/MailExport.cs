namespace MailProxy.Store.Engine.Transfer;

/// <summary>Exports users' mail while the store continues to serve the users.</summary>
internal sealed class MailExport(StoreParts parts)
{
    // The maximum number of passes over a user's mailboxes. Later passes read only new messages. A single pass would miss a message if the user moved it into a
    // mailbox that the export had already read.
    private const int Passes = 4;

    private const int UsersPerPage = 1_000;

    public IEnumerable<MailItem> OfAll()
    {
        var (after, isLast) = ("", false);
        while (!isLast)
        {
            (var users, isLast) = new UserList(parts).Read(after, UsersPerPage, withSizes: false, CancellationToken.None);
            foreach (var item in users.SelectMany(user => Of(after = user.User)))
            {
                yield return item;
            }
        }
    }

    /// <exception cref="StoreFaultException">The user has no mail here.</exception>
    public IEnumerable<MailItem> Of(string name)
    {
        var user = parts.Users.Acquire(name);
        try
        {
            if (user.Mailboxes.IsEmpty)
            {
                throw new StoreFaultException(StoreFaultKind.MailboxGone, $"{name} has no mail on this store.");
            }

            Dictionary<ulong, uint> readUntil = [];
            for (var pass = 0; pass < Passes; pass++)
            {
                var due = user.Mailboxes.Where(pair => pair.Value.Mailbox is { } mailbox && mailbox.Counters.UidNext > readUntil.GetValueOrDefault(mailbox.Id));
                foreach (var item in due.SelectMany(pair => Of(name, pair.Key, pair.Value, readUntil)))
                {
                    yield return item;
                }
            }

            yield return new SubscriptionsItem(name, [.. user.Subscriptions]);
            if (parts.Filters.ReadScripts(name) is { } scripts)
            {
                yield return new ScriptsItem(name, scripts);
            }
        }
        finally
        {
            parts.Users.Release(user);
        }
    }

    /// <summary>Returns a message with its content, which the caller must dispose, or an item that names it as damaged. Returns null if it is gone.</summary>
    public static MailItem? ItemOf(string user, string mailbox, MessageEntry message, Func<Stream?> open)
    {
        Stream? content = null;
        try
        {
            if ((content = open()) is null)
            {
                return null;
            }

            var digest = Convert.ToHexStringLower(SHA256.HashData(content));
            content.Position = 0;
            return new MessageItem(message.Uid, message.Flags, message.Keywords, message.InternalDate) { Content = content, Sha256 = digest };
        }
        catch (DamagedContentException damage)
        {
            content?.Dispose();
            return new DamagedItem(user, mailbox, message.Uid, damage.Message);
        }
    }

    private IEnumerable<MailItem> Of(string user, string name, MailboxNode node, Dictionary<ulong, uint> readUntil)
    {
        var mailbox = node.Mailbox!;
        parts.Loaded.Load(mailbox);
        try
        {
            var (snapshot, first) = (mailbox.Snapshot, readUntil.GetValueOrDefault(mailbox.Id));
            readUntil[mailbox.Id] = snapshot.UidNext;
            yield return new MailboxItem(user, name, node.SpecialUse, snapshot.UidValidity, Math.Max(snapshot.UidNext, mailbox.Counters.UidFloor))
            {
                Time = parts.Time.GetUtcNow(),
                HighestModSeq = snapshot.HighestModSeq,
                Uidls = name == MailboxName.Inbox && first == 0 ? parts.Filters.ReadUidls(user) : null,
            };
            foreach (var message in snapshot.Messages.Where(message => message.Uid >= first))
            {
                if (ItemOf(user, name, message, () => parts.OpenContent(mailbox, message.Uid)) is { } item)
                {
                    using var content = item.Content;
                    yield return item;
                }
            }
        }
        finally
        {
            parts.Loaded.Release(mailbox);
        }
    }
}
