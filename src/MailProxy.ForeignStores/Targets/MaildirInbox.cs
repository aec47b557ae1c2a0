using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Targets;

/// <summary>
/// <c>doveadm backup</c> deletes a folder whose UIDs do not fit, and copies it again. With Maildir it cannot delete an INBOX, and then fails for good.
/// </summary>
internal static class MaildirInbox
{
    private static readonly string[] Files = ["dovecot-uidlist", "dovecot.index", "dovecot.index.log", "dovecot.index.log.2", "dovecot.index.cache"];

    /// <summary>Empties the INBOX, and makes Dovecot forget its UIDs. The INBOX must have nothing but copies. Returns false if it is no Maildir.</summary>
    public static async Task<bool> TryResetAsync(Doveadm doveadm, string user, CancellationToken stop)
    {
        var folders = new HashSet<string>();
        foreach (var type in new[] { "control", "index" })
        {
            var answer = await doveadm.RunAsync("mailboxPath", new() { ["user"] = user, ["type"] = type, ["mailbox"] = new JsonArray("INBOX") }, stop);
            folders.UnionWith(answer.Rows is JsonArray and [{ } row] && $"{row["path"]}" is ['/', ..] path ? [path] : []);
        }

        if (!(await FindAsync(doveadm, folders, stop)).Exists(file => file.EndsWith(Files[0], StringComparison.Ordinal)))
        {
            return false;
        }

        await doveadm.RequireAsync("expunge", new() { ["user"] = user, ["query"] = new JsonArray("mailbox", "INBOX", "all") }, stop);
        var files = new JsonArray([.. (await FindAsync(doveadm, folders, stop)).Select(file => (JsonNode)file)]);
        await doveadm.RequireAsync("fsDelete", DovecotUsers.InFileSystem(files), stop);
        return true;
    }

    private static async Task<List<string>> FindAsync(Doveadm doveadm, HashSet<string> folders, CancellationToken stop)
    {
        var present = new List<string>();
        foreach (var folder in folders)
        {
            var files = (await doveadm.RunAsync("fsIter", DovecotUsers.InFileSystem($"{folder}/"), stop)).Rows as JsonArray ?? [];
            present.AddRange(files.Select(file => $"{file?["path"]}").Where(Files.Contains).Select(file => $"{folder}/{file}"));
        }

        return present;
    }
}
