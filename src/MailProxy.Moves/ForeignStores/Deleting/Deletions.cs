using static MailProxy.Moves.ForeignStores.Clients.ImapClient;

namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>The commands that delete. They ask for no reason, so only <see cref="DeletionGate"/> may call them.</summary>
internal static class Deletions
{
    private static readonly string[] InboxFiles =
        ["dovecot-uidlist", "dovecot.index", "dovecot.index.log", "dovecot.index.log.2", "dovecot.index.cache"];

    private static readonly string[] FolderLogs = ["dovecot.mailbox.log", "dovecot.mailbox.log.2"];

    /// <param name="inboxValidity">
    /// If two folders of one name differ in it, dsync gives both that of the fuller one, also at the live store. A delivery may
    /// make the copy's INBOX at any time, so it is set in the same request.
    /// </param>
    public static async Task<DoveadmAnswer> SyncAsync(
        Account copy, JsonObject parameters, uint? inboxValidity, LockCheck requireRight, CancellationToken stop)
    {
        List<(string, JsonObject)> commands = [OneWaySync(parameters)];
        if (inboxValidity is { } validity)
        {
            commands.Insert(0, Doveadm.Update(copy.Name, "INBOX", "uidValidity", validity));
        }

        return (await copy.Doveadm!.RunLongAsync(commands, requireRight, stop))[^1];
    }

    /// <summary>Only for a folder that neither store has.</summary>
    public static async Task<DoveadmAnswer> TrySyncAsync(Doveadm doveadm, JsonObject parameters, CancellationToken stop) =>
        (await doveadm.RunAsync([OneWaySync(parameters)], stop))[0];

    /// <summary>Returns the folders that have stayed. Dovecot bars deliveries before it looks whether one is empty.</summary>
    public static async Task<List<Folder>> DeleteEmptyFoldersAsync(Account copy, List<Folder> folders, LockCheck requireRight, CancellationToken stop)
    {
        // Longer names first, so that a folder goes after those below it.
        var ordered = folders.OrderByDescending(folder => folder.Name.Length).ToList();
        var commands = ordered.ConvertAll(folder =>
            ("mailboxDelete", new JsonObject { ["user"] = copy.Name, ["mailbox"] = new JsonArray(folder.UnicodeName), ["requireEmpty"] = true }));
        var answers = await copy.Doveadm!.RunLongAsync(commands, requireRight, stop);
        return [.. ordered.Zip(answers).Where(one => one.Second.Exit != 0).Select(one => one.First)];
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

    /// <summary>Dovecot cannot delete a Maildir's INBOX. Without these files it numbers its messages anew. Returns false for other formats.</summary>
    public static async Task<bool> TryResetInboxAsync(Account account, CancellationToken stop)
    {
        var files = account.Files!;
        HashSet<string> folders = [.. await files.PathsAsync("control", ["INBOX"], stop), .. await files.PathsAsync("index", ["INBOX"], stop)];
        folders.RemoveWhere(path => !path.StartsWith('/'));
        if (!(await FindFilesAsync(files, folders, InboxFiles, stop)).Exists(file => file.EndsWith(InboxFiles[0], StringComparison.Ordinal)))
        {
            return false;
        }

        await DeleteFilesAsync(account, folders, InboxFiles, stop);
        return true;
    }

    /// <summary>Deletes the log in which Dovecot notes deleted folders. Only dsync reads it, and never makes such a folder again.</summary>
    public static async Task DeleteFolderLogAsync(Account account, CancellationToken stop)
    {
        if (await account.Files!.PathsAsync("index", ["INBOX"], stop) is [['/', ..] path])
        {
            await DeleteFilesAsync(account, [DovecotFiles.DboxRootOf(path) ?? DovecotFiles.ParentOfFolders(path)], FolderLogs, stop);
        }
    }

    private static (string, JsonObject) OneWaySync(JsonObject parameters)
    {
        parameters["onewaySync"] = true;
        return ("sync", parameters);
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
