namespace MailProxy.Moves.ForeignStores;

/// <summary>Asks a Dovecot who has mail there, and how much.</summary>
internal static class DovecotUsers
{
    /// <summary>With the prefix <c>INBOX.</c>, the mask <c>*</c> misses the INBOX. Its plain name would create one.</summary>
    public static JsonArray AllFolders() => new("*", "INBOX*");

    /// <summary>Returns the parameters of <c>doveadm mailbox status</c> for the sums of all folders.</summary>
    public static JsonObject StatusOf(string user) =>
        new() { ["user"] = user, ["field"] = new JsonArray("messages", "vsize"), ["totalSum"] = true, ["mailboxMask"] = AllFolders() };

    /// <summary>
    /// Unites the names of Dovecot's userdb and those of the folders on its disk. Returns null if neither gives a list. The userdb alone proves nothing:
    /// doveadm skips each userdb that cannot list, and still succeeds.
    /// </summary>
    public static async Task<ForeignUsers?> ListAsync(Doveadm doveadm, CancellationToken stop)
    {
        var answer = await doveadm.RunAsync("user", new() { ["userMask"] = new JsonArray("*") }, stop);
        List<string> listed = (answer.Rows as JsonObject)?["userList"] is JsonArray names ? [.. names.Select(name => $"{name}")] : [];
        var onDisk = await DovecotHomes.ListAsync(doveadm, stop);
        if (onDisk is null && listed.Count == 0)
        {
            return null;
        }

        return new([.. listed.Union(onDisk?.Names ?? [], StringComparer.Ordinal)], onDisk?.IsComplete == true);
    }

    /// <summary>A user whose mail Dovecot cannot count has the size 0.</summary>
    public static async Task<IReadOnlyList<StoreUser>> WeighAsync(Doveadm doveadm, IReadOnlyList<string> users, CancellationToken stop)
    {
        var answers = await doveadm.RunAsync([.. users.Select(user => ("mailboxStatus", StatusOf(user)))], stop);
        return [.. users.Zip(answers, (user, answer) => new StoreUser(user, Sum(answer, "messages"), Sum(answer, "vsize")))];

        static long Sum(DoveadmAnswer answer, string field) => answer.Rows is JsonArray and [JsonObject row, ..]
            && long.TryParse($"{row[field]}", NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>Counts the messages of each folder that is on the disk. Unlike IMAP, this creates no INBOX. Returns null if it fails.</summary>
    public static async Task<Dictionary<string, long>?> CountAsync(Account account, CancellationToken stop)
    {
        // Who deletes next must know the ALT storage, and each request costs Dovecot a process.
        JsonObject question = new() { ["user"] = account.Name, ["field"] = new JsonArray("messages"), ["mailboxMask"] = AllFolders() };
        var answers = await account.Hidden!.RunWithRootAsync(
            [("mailboxStatus", question), DovecotFiles.PathQuestion(account.Name, "alt-dir", "INBOX")], prefix: "", stop);
        account.Files!.AltAnswer = answers[1].Exit == 0 ? answers[1] : null;
        if (answers[0].Rows is not JsonArray rows)
        {
            return null;
        }

        var counts = new Dictionary<string, long>();
        foreach (var row in rows)
        {
            if (row?["mailbox"] is not { } name || !long.TryParse($"{row["messages"]}", CultureInfo.InvariantCulture, out var count))
            {
                return null;
            }

            counts[$"{name}"] = count;
        }

        return counts;
    }
}
