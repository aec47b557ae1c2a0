using static MailProxy.Moves.ForeignStores.Clients.ImapClient;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>What users and operators have set on a folder. Each part is null if IMAP does not show it.</summary>
/// <param name="Rights">Those of other people, by identifier (RFC 4314).</param>
/// <param name="Annotations">By entry (RFC 5464), with one character for each octet.</param>
internal sealed record FolderSettings(Dictionary<string, string>? Rights, Dictionary<string, string>? Annotations)
{
    /// <summary>Reads all folders in one round trip, and returns them by name.</summary>
    /// <param name="user">The folders' owner. Null to read no rights.</param>
    public static async Task<Dictionary<string, FolderSettings>> ReadAsync(
        ImapSession session, IReadOnlyList<string> folders, string? user, CancellationToken stop)
    {
        var rights = folders.ToDictionary(name => name, _ => new Dictionary<string, string>());
        var annotations = folders.ToDictionary(name => name, _ => new Dictionary<string, string>());
        Action<ImapData[]> takeRights = data => AddRights(rights, data, user!);
        Action<ImapData[]> takeAnnotations = data => AddAnnotations(annotations, data);
        var offered = await session.Imap.CapabilitiesAsync(stop);
        List<(string Folder, ImapRequest Request)> asked = [];
        foreach (var name in folders)
        {
            if (user is not null && offered.Contains("ACL"))
            {
                asked.Add((name, new($"GETACL {Quote(name)}", "ACL", takeRights)));
            }

            if (offered.Contains("METADATA"))
            {
                asked.Add((name, new($"GETMETADATA (DEPTH infinity) {Quote(name)} (/private /shared)", "METADATA", takeAnnotations)));
            }
        }

        var answers = await session.Imap.RunTogetherAsync(asked.ConvertAll(one => one.Request), stop);
        var shown = asked.Zip(answers).Where(one => one.Second.Status == "OK").Select(one => (one.First.Folder, one.First.Request.Kind)).ToHashSet();
        return folders.ToDictionary(name => name, name => new FolderSettings(
            shown.Contains((name, "ACL")) ? rights[name] : null,
            shown.Contains((name, "METADATA")) ? annotations[name] : null));
    }

    /// <summary>Returns the paths of the folders that have annotations.</summary>
    public static async Task<List<string>> FindAnnotatedAsync(ImapSession session, Mailbox mailbox, CancellationToken stop)
    {
        var settings = await ReadAsync(session, [.. mailbox.Folders.Select(folder => folder.Name)], user: null, stop);
        return [.. mailbox.Folders.Where(folder => settings[folder.Name].Annotations is { Count: > 0 }).Select(folder => folder.Path)];
    }

    /// <summary>Returns the commands that give this folder the wanted settings, each with the cause that its failure has.</summary>
    public IEnumerable<(string Cause, string Command)> ChangesTo(FolderSettings wanted, string folder)
    {
        foreach (var (id, rights) in Differences(Rights, wanted.Rights))
        {
            var target = $"{Quote(folder)} {Literal(id)}";
            yield return (MoveCauses.Rights, rights is null ? $"DELETEACL {target}" : $"SETACL {target} {Quote(rights)}");
        }

        foreach (var (entry, value) in Differences(Annotations, wanted.Annotations))
        {
            yield return (MoveCauses.Annotations, $"SETMETADATA {Quote(folder)} ({Literal(entry)} {(value is null ? "NIL" : Literal(value))})");
        }
    }

    // RFC 7888, which each Dovecot offers.
    private static string Literal(string octets) => string.Create(CultureInfo.InvariantCulture, $"{{{octets.Length}+}}\r\n{octets}");

    private static IEnumerable<(string Key, string? Wanted)> Differences(Dictionary<string, string>? present, Dictionary<string, string>? wanted)
    {
        if (present is null || wanted is null)
        {
            return [];
        }

        return present.Keys.Union(wanted.Keys).Select(key => (Key: key, Wanted: wanted.GetValueOrDefault(key)))
            .Where(one => present.GetValueOrDefault(one.Key) != one.Wanted);
    }

    // Dovecot puts # before a name from its global ACLs. The letters c and d only stand for others (RFC 4314 2.1.1).
    private static void AddRights(Dictionary<string, Dictionary<string, string>> all, ImapData[] data, string user)
    {
        if (data is not [var folder, .. var pairs] || !all.TryGetValue(folder.Text, out var rights))
        {
            return;
        }

        var owners = SharedFolders.OwnersIn(data, user);
        foreach (var pair in pairs.Chunk(2).Where(pair => pair.Length == 2))
        {
            var id = pair[0].Text;
            var isGlobal = id.TrimStart('-').StartsWith('#');
            var isOwner = owners.Contains(SharedFolders.NameOf(pair[0]));
            if (!isGlobal && !isOwner)
            {
                rights[id] = string.Concat(pair[1].Text.Except("cd").Order());
            }
        }
    }

    // Dovecot shows a folder's special use as an annotation, but does not keep it as one. The rest is its own, or that of Cyrus (RFC 5464 3.2.1).
    private static bool IsServersOwn(string entry) => entry.Equals("/private/specialuse", StringComparison.OrdinalIgnoreCase)
        || entry.Split('/') is ["", _, "vendor", "vendor.dovecot" or "cmu", ..];

    private static void AddAnnotations(Dictionary<string, Dictionary<string, string>> all, ImapData[] data)
    {
        if (data is not [var folder, var entries] || !all.TryGetValue(folder.Text, out var annotations))
        {
            return;
        }

        foreach (var pair in entries.Items.Chunk(2).Where(pair => pair.Length == 2 && !pair[1].Is("NIL")))
        {
            if (!IsServersOwn(pair[0].Text))
            {
                annotations[pair[0].Text] = pair[1].Text;
            }
        }
    }
}
