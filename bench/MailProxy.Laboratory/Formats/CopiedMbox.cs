namespace MailProxy.Laboratory.Formats;

/// <summary>The oldest way to serve an mbox: a login moves the mailbox into a separate file, and the logout copies the remaining messages back.</summary>
internal sealed class CopiedMbox(string folder) : MboxFormat(folder)
{
    protected override List<byte[]> LogIn(string path, Func<int, bool> isDeleted)
    {
        using var mailbox = OpenOrCreate(path);
        using var drop = Files.Create(path + ".pop");
        List<MboxEntry> entries = [];
        Locked(path, () =>
        {
            var octets = Read(mailbox, 0, RandomAccess.GetLength(mailbox));
            entries = Parse(octets, 0);
            Files.Write(drop, octets, 0);
            Files.Sync(drop);
            Files.Truncate(mailbox, 0);
        });
        List<byte[]> fetched = [.. entries.Where(entry => !entry.IsRead).Select(entry => MessageIn(Read(drop, entry.Offset, entry.Length)))];
        Locked(path, () =>
        {
            Files.Write(
                mailbox, [.. entries.Where((_, index) => !isDeleted(index)).SelectMany(entry => MarkedAsRead(Read(drop, entry.Offset, entry.Length)))], 0);
            Files.Sync(mailbox);
            Files.Truncate(drop, 0);
        });
        Files.Remove(path + ".pop");
        return fetched;
    }
}
