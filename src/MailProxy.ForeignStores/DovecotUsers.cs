using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores;

/// <summary>Asks a Dovecot who has mail there, and how much.</summary>
internal static class DovecotUsers
{
    // No user has this name. Its home shows how the store names homes.
    private const string Local = "mailproxy-probe";
    private const string Domain = "probe.invalid";

    /// <summary>Returns the parameters of a command <c>doveadm fs</c>.</summary>
    public static JsonObject InFileSystem(JsonNode path) => new() { ["fsDriver"] = "posix", ["fsArgs"] = "", ["path"] = path };

    /// <summary>Returns the parameters of <c>doveadm mailbox status</c> for the sums of all folders.</summary>
    public static JsonObject StatusOf(string user) =>
        new() { ["user"] = user, ["field"] = new JsonArray("messages", "vsize"), ["totalSum"] = true, ["mailboxMask"] = new JsonArray("*") };

    /// <summary>Lists the users by Dovecot's userdb, or else by their homes. Returns null if neither works.</summary>
    public static async Task<IReadOnlyList<string>?> ListAsync(Doveadm doveadm, CancellationToken stop)
    {
        if ((await doveadm.RunAsync("user", new() { ["userMask"] = new JsonArray("*") }, stop)).Rows is JsonObject all
            && all["userList"] is JsonArray { Count: > 0 } names)
        {
            return [.. names.Select(name => $"{name}")];
        }

        // A static userdb lists nobody, but gives every name a home.
        var probe = await doveadm.RunAsync("user", new() { ["userMask"] = new JsonArray($"{Local}@{Domain}"), ["field"] = "home" }, stop);
        var home = $"{(probe.Rows as JsonObject)?[$"{Local}@{Domain}"]?["home"]}/";
        if (home.Split($"/{Local}@{Domain}/") is [var root, _] && !root.Contains(Domain, StringComparison.Ordinal))
        {
            return await FoldersAsync(doveadm, root, stop);
        }

        var isWhole = home.Contains($"/{Domain}/{Local}@{Domain}/", StringComparison.Ordinal);
        if (home.Split(isWhole ? $"/{Domain}/{Local}@{Domain}/" : $"/{Domain}/{Local}/") is not [var top, _] || await FoldersAsync(doveadm, top, stop) is not { } domains)
        {
            return null;
        }

        var users = new List<string>();
        foreach (var domain in domains)
        {
            users.AddRange((await FoldersAsync(doveadm, $"{top}/{domain}", stop) ?? []).Select(name => isWhole ? name : $"{name}@{domain}"));
        }

        return users;
    }

    /// <summary>A user whose mail Dovecot cannot count has the size 0.</summary>
    public static async Task<IReadOnlyList<StoreUser>> WeighAsync(Doveadm doveadm, IReadOnlyList<string> users, CancellationToken stop)
    {
        var answers = await doveadm.RunAsync([.. users.Select(user => ("mailboxStatus", StatusOf(user)))], isLong: false, stop);
        return [.. users.Zip(answers, (user, answer) => new StoreUser(user, Sum(answer, "messages"), Sum(answer, "vsize")))];

        static long Sum(DoveadmAnswer answer, string field) => answer.Rows is JsonArray and [JsonObject row, ..]
            && long.TryParse($"{row[field]}", NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>Counts the messages of each folder that is on the disk. Unlike IMAP, this creates no INBOX. Returns null if it fails.</summary>
    public static async Task<Dictionary<string, long>?> CountAsync(Doveadm doveadm, string user, CancellationToken stop)
    {
        JsonObject question = new() { ["user"] = user, ["field"] = new JsonArray("messages"), ["mailboxMask"] = new JsonArray("*") };
        if ((await doveadm.RunAsync("mailboxStatus", question, stop)).Rows is not JsonArray rows)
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

    private static async Task<IReadOnlyList<string>?> FoldersAsync(Doveadm doveadm, string path, CancellationToken stop) =>
        (await doveadm.RunAsync("fsIterDirs", InFileSystem($"{path}/"), stop)).Rows is JsonArray rows
            ? [.. rows.Select(row => $"{row?["path"]}").Where(name => name is not ("lost+found" or ['.', ..]))] : null;
}
