namespace MailProxy.Moves.ForeignStores;

/// <summary>Finds a Dovecot's users by the folders on its disk. A static userdb lists nobody, but gives every name a home. Nothing here creates one.</summary>
internal static class DovecotHomes
{
    // No user has these names. They differ in their first letters and their hashes, which a path may contain.
    private static readonly Probe[] Probes = [new("mailproxy-probe", "probe.invalid"), new("second-probe", "other.invalid"), new("any-probe", "third.invalid")];

    private enum Form
    {
        DomainAndName, // %d/%u
        DomainAndLocal, // %d/%n
        Name, // %u
        Local, // %n
    }

    /// <summary>Returns null if no folder can be listed. The list is complete if the folders that have the mail show each user's whole name.</summary>
    public static async Task<ForeignUsers?> ListAsync(Doveadm doveadm, CancellationToken stop)
    {
        var homes = await FindLayoutAsync(probe => HomeAsync(doveadm, probe, stop));
        var mail = await FindLayoutAsync(probe => InboxAsync(doveadm, probe, stop));
        var atHomes = homes is null ? null : await ReadAsync(doveadm, homes, stop);
        var isInHome = mail is not null && (mail.Root, mail.Form) == (homes?.Root, homes?.Form);
        if (isInHome)
        {
            return atHomes;
        }

        var atMail = mail is null ? null : await ReadAsync(doveadm, mail, stop);
        if (atHomes is null && atMail is null)
        {
            return null;
        }

        // A path that ends with the name may be an mbox, which is no folder.
        var isComplete = atMail is { IsComplete: true } && mail is { EndsWithName: false };
        return new([.. (atHomes?.Names ?? []).Union(atMail?.Names ?? [], StringComparer.Ordinal)], isComplete);
    }

    private static async Task<string?> HomeAsync(Doveadm doveadm, Probe probe, CancellationToken stop)
    {
        var answer = await doveadm.RunAsync("user", new() { ["userMask"] = new JsonArray(probe.Name), ["field"] = "home" }, stop);
        return ((answer.Rows as JsonObject)?[probe.Name] as JsonObject)?["home"]?.ToString();
    }

    private static async Task<string?> InboxAsync(Doveadm doveadm, Probe probe, CancellationToken stop)
    {
        var answer = await doveadm.RunAsync("mailboxPath", new() { ["user"] = probe.Name, ["mailbox"] = new JsonArray("INBOX") }, stop);
        return answer.Rows is JsonArray and [JsonObject row, ..] ? row["path"]?.ToString() : null;
    }

    // Returns null unless all probes have their folders side by side.
    private static async Task<Layout?> FindLayoutAsync(Func<Probe, Task<string?>> pathOf)
    {
        Layout? common = null;
        foreach (var probe in Probes)
        {
            if (await pathOf(probe) is not { } path || LayoutOf(path, probe) is not { } layout || (common is not null && layout != common))
            {
                return null;
            }

            common = layout;
        }

        return common;
    }

    private static Layout? LayoutOf(string path, Probe probe)
    {
        foreach (var form in Enum.GetValues<Form>())
        {
            var own = form switch
            {
                Form.DomainAndName => $"{probe.Domain}/{probe.Name}",
                Form.DomainAndLocal => $"{probe.Domain}/{probe.Local}",
                Form.Name => probe.Name,
                _ => probe.Local,
            };
            if ($"{path}/".Split($"/{own}/", 2) is [var root, var rest])
            {
                return new(root, form, EndsWithName: rest.Length == 0);
            }
        }

        return null;
    }

    private static async Task<ForeignUsers?> ReadAsync(Doveadm doveadm, Layout layout, CancellationToken stop)
    {
        if (await FoldersAsync(doveadm, layout.Root, stop) is not { } folders)
        {
            return null;
        }

        if (layout.Form is Form.Name or Form.Local)
        {
            return new(folders, IsComplete: layout.Form == Form.Name);
        }

        var users = new List<string>();
        var isComplete = true;
        foreach (var domain in folders)
        {
            var names = await FoldersAsync(doveadm, $"{layout.Root}/{domain}", stop);
            users.AddRange((names ?? []).Select(name => layout.Form == Form.DomainAndName ? name : $"{name}@{domain}"));
            isComplete &= names is not null;
        }

        return new(users, isComplete);
    }

    // Returns null if the folder cannot be listed, so that no list counts as complete.
    private static async Task<IReadOnlyList<string>?> FoldersAsync(Doveadm doveadm, string path, CancellationToken stop)
    {
        var version = await doveadm.VersionAsync(stop);
        try
        {
            var answer = await doveadm.RunAsync("fsIterDirs", DovecotFiles.InFileSystem(new() { ["path"] = $"{path}/" }, version), stop);
            var names = (answer.Rows as JsonArray)?.Select(row => $"{row?["path"]}");
            return names?.Where(name => name is not ("lost+found" or ['.', ..])).ToList();
        }
        catch (MoveException) when (version == DovecotVersion.V24)
        {
            // Its configuration may name no file system.
            return null;
        }
    }

    private sealed record Probe(string Local, string Domain)
    {
        public string Name => $"{Local}@{Domain}";
    }

    /// <param name="Root">The folder below which each user has one.</param>
    private sealed record Layout(string Root, Form Form, bool EndsWithName);
}
