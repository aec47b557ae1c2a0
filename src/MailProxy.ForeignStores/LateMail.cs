using System.Security.Cryptography;

namespace MailProxy.ForeignStores;

/// <summary>Brings mail to the new store that reached the old one after the last pass. Only a reference store can refuse such mail.</summary>
internal static class LateMail
{
    /// <summary>Appends each late message that the new store does not have yet, so that a second run appends nothing. Returns their number.</summary>
    /// <param name="old">What the old store has now.</param>
    public static async Task<int> AppendAsync(Account source, Account target, Mailbox old, Watermarks marks, CancellationToken stop)
    {
        var late = old.Folders.Where(folder => folder.Messages.Count > 0 && folder.Messages[^1].Uid >= marks.Of(folder) && folder.Path != OldCopy.Mark)
            .ToList();
        return late.Count == 0 ? 0 : await source.ByImapAsync(from => target.ByImapAsync(to => AppendAsync(from, to, late, marks, stop), stop), stop);
    }

    private static async Task<int> AppendAsync(ImapSession from, ImapSession to, List<Folder> late, Watermarks marks, CancellationToken stop)
    {
        var (now, count) = (await to.ReadAsync(withMessages: true, stop), 0);

        // Mail of a folder that the new store lacks goes to the INBOX.
        foreach (var group in late.GroupBy(folder => now.CopyOf(folder) ?? now.Inbox ?? throw new MoveException("there is no INBOX")))
        {
            var present = new List<string>();
            await to.ExamineAsync(group.Key, stop);
            foreach (var message in group.Key.Messages.Where(message => message.Uid >= marks.Of(group.Key)))
            {
                present.AddRange(await to.FetchAsync(message.Uid, stop) is var (content, _) ? [DigestOf(content)] : []);
            }

            foreach (var folder in group)
            {
                await from.ExamineAsync(folder, stop);
                foreach (var message in folder.Messages.Where(message => message.Uid >= marks.Of(folder)))
                {
                    if (await from.FetchAsync(message.Uid, stop) is var (content, date) && !present.Remove(DigestOf(content)))
                    {
                        await to.Imap.AppendAsync(group.Key.Name, message.Flags, date, content, stop);
                        count++;
                    }
                }
            }
        }

        return count;
    }

    private static string DigestOf(byte[] content) => Convert.ToHexString(SHA256.HashData(content));
}
