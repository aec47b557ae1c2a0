namespace MailProxy.Store.Engine.Moves;

/// <summary>Deletes what the <see cref="DeletionGate"/> has cleared, on the committer's thread.</summary>
internal static class CopyRemoval
{
    /// <param name="scripts">The scripts that take the place of the old ones, or null.</param>
    public static void RemoveOld(CommitGroup group, UserState user, Clearance clearance, UserScripts? scripts)
    {
        Empty(group, user, clearance);
        group.Filters.WriteScripts(group, user.Name, scripts);
    }

    public static void RemoveStaged(CommitGroup group, string user, UserState staged, Clearance clearance)
    {
        Empty(group, staged, clearance);
        group.SetStagedNames(user, null);
    }

    /// <summary>Forgets a staged copy whose mailboxes and scripts have become the user's.</summary>
    public static void ForgetActivated(CommitGroup group, string user, UserState staged)
    {
        group.Touch(staged);
        staged.ClearPending();
        group.SetStagedNames(user, null);
    }

    /// <summary>Ends a pass: removes mailboxes and messages of a staged copy, and replaces its names and scripts.</summary>
    public static void Trim(CommitGroup group, string user, UserState staged, Clearance clearance, StagedNames names)
    {
        var cleared = clearance.Mail.Folders.ToDictionary(folder => folder.Id);
        foreach (var (name, node) in staged.PendingMailboxes)
        {
            var mailbox = node.Mailbox!;
            var folder = cleared[mailbox.Id];
            if (folder.IsDisplaced)
            {
                group.ReleaseMailbox(mailbox);
                group.Touch(staged);
                staged.SetPending(name, null);
                continue;
            }

            foreach (var uid in folder.Messages.Select(message => message.Entry.Uid))
            {
                // A repair may have given the message another link meanwhile.
                group.ReleaseLink(mailbox.FindPending(uid, group.Database)!.Value.Link);
                group.Touch(mailbox);
                mailbox.SetPending(uid, null);
            }
        }

        group.SetStagedNames(user, names);
    }

    private static void Empty(CommitGroup group, UserState user, Clearance clearance)
    {
        var mailboxes = user.PendingMailboxes.Values.Select(node => node.Mailbox).OfType<MailboxState>().ToList();
        if (mailboxes.Select(mailbox => mailbox.Id).Except(clearance.Mail.Folders.Select(folder => folder.Id)).Any())
        {
            throw UserCopyView.Changed();
        }

        mailboxes.ForEach(group.ReleaseMailbox);
        group.Touch(user);
        user.ClearPending();
    }
}
