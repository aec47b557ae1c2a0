namespace MailProxy.Store.Engine.State;

/// <summary>Keeps the messages of all open mailboxes in memory. Messages of recently used mailboxes stay in memory as well, up to a limit.</summary>
internal sealed class LoadedMailboxes(StoreDatabase database, int maxIdleEntries) : IdleCache<MailboxState>(maxIdleEntries)
{
    /// <summary>Loads a mailbox's messages and keeps them in memory until the mailbox is released.</summary>
    public void Load(MailboxState mailbox)
    {
        Retain(mailbox);
        try
        {
            mailbox.Load(database);
        }
        catch
        {
            Release(mailbox);
            throw;
        }
    }

    /// <summary>Unloads an idle mailbox. Call this when the mailbox's user is removed from memory.</summary>
    public void Drop(MailboxState mailbox)
    {
        lock (Gate)
        {
            if (mailbox.Uses == 0)
            {
                RemoveIdle(mailbox);
                Unload(mailbox);
            }
        }
    }

    // Even an empty mailbox takes some memory, so it counts as one message.
    protected override int SizeOf(MailboxState item) => item.LoadedCount + 1;

    protected override void Unload(MailboxState item) => item.Unload();
}
