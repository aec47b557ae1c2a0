namespace MailProxy.Laboratory.Formats;

/// <summary>Qpopper's server mode: a login reads the mailbox in place. The mailbox is written only if something has changed.</summary>
internal sealed class ServerModeMbox(string folder) : MboxFormat(folder)
{
    protected override List<byte[]> LogIn(string path, Func<int, bool> isDeleted)
    {
        using var mailbox = OpenOrCreate(path);
        List<MboxEntry> entries = [];
        Locked(path, () => entries = Parse(Read(mailbox, 0, RandomAccess.GetLength(mailbox)), 0));
        List<byte[]> fetched = [.. entries.Where(entry => !entry.IsRead).Select(entry => MessageIn(Read(mailbox, entry.Offset, entry.Length)))];
        List<MboxEntry> kept = [.. entries.Where((_, index) => !isDeleted(index))];
        if (kept.Count == 0)
        {
            Locked(path, () =>
            {
                Files.Truncate(mailbox, 0);
                Files.Sync(mailbox);
            });
        }
        else if (kept.Count < entries.Count || fetched.Count > 0)
        {
            Locked(path, () => Files.Replace(path, [.. kept.SelectMany(entry => MarkedAsRead(Read(mailbox, entry.Offset, entry.Length)))], durable: true));
        }

        return fetched;
    }
}
