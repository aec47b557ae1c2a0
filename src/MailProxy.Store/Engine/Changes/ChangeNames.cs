namespace MailProxy.Store.Engine.Changes;

/// <summary>Carries out the commands CREATE, DELETE, RENAME and SUBSCRIBE. All names must be normalized (<see cref="MailboxName"/>).</summary>
internal static class ChangeNames
{
    private static readonly (string Name, SpecialUse SpecialUse)[] Initial =
    [
        (MailboxName.Inbox, SpecialUse.None),
        ("Archive", SpecialUse.Archive),
        ("Drafts", SpecialUse.Drafts),
        ("Junk", SpecialUse.Junk),
        ("Sent", SpecialUse.Sent),
        ("Trash", SpecialUse.Trash),
    ];

    /// <summary>Returns the special use (RFC 6154) of a mailbox that every new user gets, such as Sent. Returns None for all other names.</summary>
    public static SpecialUse InitialUseOf(string name) => Array.Find(Initial, initial => initial.Name == name).SpecialUse;

    /// <summary>Creates and subscribes the initial mailboxes of a new user.</summary>
    public static bool EnsureUser(CommitGroup group, UserState user)
    {
        if (user.PendingMailboxes.ContainsKey(MailboxName.Inbox))
        {
            return false;
        }

        group.Touch(user);
        foreach ((var name, var specialUse) in Initial)
        {
            if (!user.PendingMailboxes.ContainsKey(name))
            {
                Set(group, user, name, new(specialUse, group.NewMailbox()));
                user.SubscribePending(name, isSubscribed: true);
            }
        }

        return true;
    }

    /// <summary>Creates a mailbox and its missing parents. If the name exists as \Noselect, makes it selectable.</summary>
    public static MailboxOutcome Create(CommitGroup group, UserState user, string name, SpecialUse specialUse, int most)
    {
        EnsureUser(group, user);
        if (user.PendingMailboxes.TryGetValue(name, out var present) && present.Mailbox is not null)
        {
            return MailboxOutcome.AlreadyExists;
        }

        CheckCount(user, name, most);
        CreateParents(group, user, name);
        Set(group, user, name, new(specialUse, group.NewMailbox()));
        return MailboxOutcome.Done;
    }

    public static MailboxOutcome Delete(CommitGroup group, UserState user, string name)
    {
        EnsureUser(group, user);
        if (name == MailboxName.Inbox)
        {
            return MailboxOutcome.NotPermitted;
        }

        if (!user.PendingMailboxes.TryGetValue(name, out var node))
        {
            return MailboxOutcome.NotFound;
        }

        var hasChildren = user.PendingMailboxes.Keys.Any(other => MailboxName.IsBelow(other, name));
        if (hasChildren && node.Mailbox is null)
        {
            return MailboxOutcome.NotPermitted; // RFC 9051 6.3.5
        }

        if (node.Mailbox is { } mailbox)
        {
            group.ReleaseMailbox(mailbox);
        }

        group.Touch(user);
        user.SetPending(name, hasChildren ? new(SpecialUse.None, null) : null);
        return MailboxOutcome.Done;
    }

    /// <summary>
    /// Renames a mailbox and its children. Renaming INBOX only moves its mail to the new mailbox, and leaves INBOX empty. Subscriptions do not change (RFC 9051
    /// 6.3.6, 6.3.9).
    /// </summary>
    public static MailboxOutcome Rename(CommitGroup group, UserState user, string from, string to, int most)
    {
        EnsureUser(group, user);
        if (!user.PendingMailboxes.TryGetValue(from, out var node))
        {
            return MailboxOutcome.NotFound;
        }

        if (user.PendingMailboxes.ContainsKey(to))
        {
            return MailboxOutcome.AlreadyExists;
        }

        if (from == MailboxName.Inbox)
        {
            return RenameInbox(group, user, node.Mailbox!, to, most);
        }

        List<KeyValuePair<string, MailboxNode>> moved =
            [.. user.PendingMailboxes.Where(pair => pair.Key == from || MailboxName.IsBelow(pair.Key, from))];
        if (MailboxName.IsBelow(to, from) || moved.Any(pair => !MailboxName.TryNormalize(to + pair.Key[from.Length..], out _)))
        {
            return MailboxOutcome.InvalidName;
        }

        CheckCount(user, to, most);
        moved.ForEach(pair => user.SetPending(pair.Key, null));
        CreateParents(group, user, to);
        moved.ForEach(pair => Set(group, user, to + pair.Key[from.Length..], pair.Value));
        return MailboxOutcome.Done;
    }

    public static bool Subscribe(CommitGroup group, UserState user, string name, bool subscribed, int most)
    {
        EnsureUser(group, user);
        if (user.PendingSubscriptions.Contains(name) == subscribed)
        {
            return false;
        }

        if (subscribed && user.PendingSubscriptions.Count >= most)
        {
            throw new StoreFaultException(StoreFaultKind.Limit, $"A user can have {most} subscriptions at most.");
        }

        group.Touch(user);
        user.SubscribePending(name, subscribed);
        return true;
    }

    private static MailboxOutcome RenameInbox(CommitGroup group, UserState user, MailboxState inbox, string to, int most)
    {
        CheckCount(user, to, most);
        CreateParents(group, user, to);
        var target = group.NewMailbox();
        Set(group, user, to, new(SpecialUse.None, target));
        TransferMessages.Move(group, inbox, inbox.PendingUids(), target);
        return MailboxOutcome.Done;
    }

    private static void CheckCount(UserState user, string name, int most)
    {
        var added = 1 + MailboxName.Parents(name).Count(parent => !user.PendingMailboxes.ContainsKey(parent));
        if (user.PendingMailboxes.Count + added > most)
        {
            throw new StoreFaultException(StoreFaultKind.Limit, $"A user can have {most} mailboxes at most.");
        }
    }

    private static void CreateParents(CommitGroup group, UserState user, string name)
    {
        foreach (var parent in MailboxName.Parents(name))
        {
            if (!user.PendingMailboxes.ContainsKey(parent))
            {
                Set(group, user, parent, new(SpecialUse.None, group.NewMailbox()));
            }
        }
    }

    private static void Set(CommitGroup group, UserState user, string name, MailboxNode node)
    {
        group.Touch(user);
        user.SetPending(name, node);
    }
}
