using System.Text.Json.Nodes;
using static MailProxy.ForeignStores.Clients.ImapClient;

namespace MailProxy.ForeignStores.Deleting;

/// <summary>The commands that delete. They ask for no reason, so only <see cref="DeletionGate"/> may call them.</summary>
internal static class Deletions
{
    private static readonly string[] InboxFiles =
        ["dovecot-uidlist", "dovecot.index", "dovecot.index.log", "dovecot.index.log.2", "dovecot.index.cache"];

    private static readonly string[] FolderLogs = ["dovecot.mailbox.log", "dovecot.mailbox.log.2"];

    public static Task<DoveadmAnswer> MirrorAsync(Doveadm doveadm, JsonObject parameters, LockCheck requireRight, CancellationToken stop) =>
        doveadm.RunLongAsync("backup", parameters, requireRight, stop);

    /// <summary>Copies in one direction. Unlike <c>backup</c>, this gives a folder the other store's ids, instead of deleting it.</summary>
    /// <param name="requireRight">Null for a folder that neither store has.</param>
    public static Task<DoveadmAnswer> SyncAsync(Doveadm doveadm, JsonObject parameters, LockCheck? requireRight, CancellationToken stop)
    {
        parameters["onewaySync"] = true;
        return requireRight is null ? doveadm.RunAsync("sync", parameters, stop) : doveadm.RunLongAsync("sync", parameters, requireRight, stop);
    }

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
    public static async Task<bool> TryResetInboxAsync(Account account, uint uidNext, CancellationToken stop)
    {
        var (doveadm, files, user) = (account.Doveadm!, account.Files!, account.Name);
        HashSet<string> folders = [.. await files.PathsAsync("control", ["INBOX"], stop), .. await files.PathsAsync("index", ["INBOX"], stop)];
        folders.RemoveWhere(path => !path.StartsWith('/'));
        if (!(await FindFilesAsync(files, folders, InboxFiles, stop)).Exists(file => file.EndsWith(InboxFiles[0], StringComparison.Ordinal)))
        {
            return false;
        }

        if (uidNext > 1)
        {
            var query = new JsonArray("mailbox", "INBOX", "uid", $"1:{uidNext - 1}");
            await doveadm.RequireAsync("expunge", new() { ["user"] = user, ["query"] = query }, stop);
        }

        await DeleteFilesAsync(account, folders, InboxFiles, stop);
        return true;
    }

    /// <summary>Deletes the log in which Dovecot notes deleted folders. Only dsync reads it, and a mirror does not need it.</summary>
    public static async Task DeleteFolderLogAsync(Account account, string prefix, CancellationToken stop)
    {
        // The mark is at the top level, so its index shows where those of all folders lie.
        if (await account.Files!.PathsAsync("index", [prefix + OldCopy.Mark], stop) is [['/', ..] path])
        {
            var end = path.LastIndexOf("/mailboxes/", StringComparison.Ordinal);
            await DeleteFilesAsync(account, [path[..(end > 0 ? end : path.LastIndexOf('/'))]], FolderLogs, stop);
        }
    }

    private static async Task DeleteFilesAsync(Account account, HashSet<string> folders, string[] names, CancellationToken stop)
    {
        var paths = new JsonArray([.. (await FindFilesAsync(account.Files!, folders, names, stop)).Select(file => (JsonNode)file)]);
        if (paths.Count > 0 && (await account.Files!.RunAsync("fsDelete", new() { ["path"] = paths }, stop)).Exit is not 0 and var exit)
        {
            throw new MoveException($"{account.Node.Id}: doveadm fs delete ended with {exit}. See Dovecot's log");
        }
    }

    private static async Task<bool> TryRenameAsync(ImapSession session, string from, string to, CancellationToken stop) =>
        (await session.Imap.RunAsync($"RENAME {Quote(from)} {Quote(to)}", stop)).Status == "OK";

    private static async Task<List<string>> FindFilesAsync(DovecotFiles files, HashSet<string> folders, string[] names, CancellationToken stop)
    {
        var present = new List<string>();
        foreach (var folder in folders)
        {
            var answer = await files.RunAsync("fsIter", new() { ["path"] = $"{folder}/" }, stop);
            var rows = answer.Rows as JsonArray ?? throw new MoveException($"doveadm fs iter ended with {answer.Exit}. See Dovecot's log");
            present.AddRange(rows.Select(file => $"{file?["path"]}").Where(names.Contains).Select(file => $"{folder}/{file}"));
        }

        return present;
    }
}
