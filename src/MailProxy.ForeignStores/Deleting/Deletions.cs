using System.Text.Json.Nodes;
using static MailProxy.ForeignStores.Clients.ImapClient;

namespace MailProxy.ForeignStores.Deleting;

/// <summary>The commands that delete. They ask for no reason, so only <see cref="DeletionGate"/> may call them.</summary>
internal static class Deletions
{
    private static readonly string[] InboxFiles =
        ["dovecot-uidlist", "dovecot.index", "dovecot.index.log", "dovecot.index.log.2", "dovecot.index.cache"];

    public static Task<DoveadmAnswer> MirrorAsync(Doveadm doveadm, JsonObject parameters, CancellationToken stop) =>
        doveadm.RunAsync("backup", parameters, stop, isLong: true);

    public static Task FreeRoomAsync(Doveadm doveadm, string user, CancellationToken stop) =>
        doveadm.RequireAsync("purge", new() { ["user"] = user }, stop);

    public static Task DeleteFileAsync(AltStorage storage, string name, CancellationToken stop) =>
        storage.Files.RunAsync("fsDelete", new() { ["path"] = new JsonArray($"{storage.Folder}/{name}") }, stop);

    public static async Task ExpungeAsync(ImapSession session, Mail[] messages, CancellationToken stop)
    {
        var uids = string.Join(',', messages.Select(mail => mail.Uid));
        Require(await session.Imap.RunAsync($@"UID STORE {uids} +FLAGS.SILENT (\Deleted)", stop), messages[0].Folder.Path);
        Require(await session.Imap.RunAsync($"UID EXPUNGE {uids}", stop), messages[0].Folder.Path);
    }

    /// <summary>
    /// The folder first gets another name, so that no delivery can reach it between the last look and its end. Dovecot refuses
    /// that for a folder of a public namespace. Nothing is expunged, so of a link to a shared folder only the link goes.
    /// </summary>
    public static async Task<Removal> DeleteFolderAsync(ImapSession session, Folder folder, string prefix, CancellationToken stop)
    {
        var doomed = folder.Name;
        if (folder.Path != OldCopy.Mark)
        {
            doomed = $"{prefix}MailProxy-purging-{(uint)MailDigest.Exact(Encoding.Latin1.GetBytes(folder.Name)):x8}";
            if (!await TryRenameAsync(session, folder.Name, doomed, stop))
            {
                return Removal.Refused;
            }
        }

        var status = await session.StatusAsync(doomed, "MESSAGES UIDNEXT", stop);
        var isUnchanged = status?.NumberOf("MESSAGES") == folder.Messages.Count && status.NumberOf("UIDNEXT") <= folder.UidNext;
        if (isUnchanged && await TryDeleteAsync(session, doomed, stop))
        {
            return Removal.Done;
        }

        await TryRenameAsync(session, doomed, folder.Name, stop);
        return isUnchanged ? Removal.Refused : Removal.HasNewMail;
    }

    public static async Task<bool> TryDeleteAsync(ImapSession session, string name, CancellationToken stop) =>
        (await session.Imap.RunAsync($"DELETE {Quote(name)}", stop)).Status == "OK";

    public static async Task DeleteScriptAsync(SieveClient sieve, string name, bool isActive, CancellationToken stop)
    {
        // RFC 5804 2.10: the active script cannot be deleted.
        if (isActive)
        {
            await sieve.ActivateAsync("", stop);
        }

        await sieve.RequireAsync($"DELETESCRIPT {SieveClient.Literal(name)}", stop);
    }

    /// <summary>
    /// <c>doveadm backup</c> deletes a folder whose UIDs do not fit, and copies it again. With Maildir it cannot delete an INBOX,
    /// and then fails for good.
    /// </summary>
    /// <param name="uidNext">Messages from this UID on stay.</param>
    public static async Task<bool> TryResetInboxAsync(Doveadm doveadm, string user, uint uidNext, CancellationToken stop)
    {
        var folders = new HashSet<string>();
        foreach (var type in new[] { "control", "index" })
        {
            var answer = await doveadm.RunAsync("mailboxPath", new() { ["user"] = user, ["type"] = type, ["mailbox"] = new JsonArray("INBOX") }, stop);
            if (answer.Rows is JsonArray and [{ } row] && $"{row["path"]}" is ['/', ..] path)
            {
                folders.Add(path);
            }
        }

        if (!(await FindFilesAsync(doveadm, folders, stop)).Exists(file => file.EndsWith(InboxFiles[0], StringComparison.Ordinal)))
        {
            return false;
        }

        if (uidNext > 1)
        {
            var query = new JsonArray("mailbox", "INBOX", "uid", $"1:{uidNext - 1}");
            await doveadm.RequireAsync("expunge", new() { ["user"] = user, ["query"] = query }, stop);
        }

        var files = new JsonArray([.. (await FindFilesAsync(doveadm, folders, stop)).Select(file => (JsonNode)file)]);
        await doveadm.RequireAsync("fsDelete", DovecotUsers.InFileSystem(files), stop);
        return true;
    }

    private static async Task<bool> TryRenameAsync(ImapSession session, string from, string to, CancellationToken stop) =>
        (await session.Imap.RunAsync($"RENAME {Quote(from)} {Quote(to)}", stop)).Status == "OK";

    private static async Task<List<string>> FindFilesAsync(Doveadm doveadm, HashSet<string> folders, CancellationToken stop)
    {
        var present = new List<string>();
        foreach (var folder in folders)
        {
            var files = (await doveadm.RunAsync("fsIter", DovecotUsers.InFileSystem($"{folder}/"), stop)).Rows as JsonArray ?? [];
            present.AddRange(files.Select(file => $"{file?["path"]}").Where(InboxFiles.Contains).Select(file => $"{folder}/{file}"));
        }

        return present;
    }
}
