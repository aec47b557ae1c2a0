namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>What a store's answer to NAMESPACE (RFC 2342) says about whose a folder is. Names are as the store sends them.</summary>
internal sealed class Namespaces
{
    private readonly List<string> _personal;
    private readonly List<string> _public;
    private readonly List<string> _all;

    // RFC 2342 5: the first list has the user's namespaces, the others those of other users and of shared folders.
    public Namespaces(ImapData[] lists)
    {
        _personal = PrefixesOf(lists.Take(1));
        _public = PrefixesOf(lists.Skip(2));
        _all = PrefixesOf(lists);
        Lists = lists;
        Own = _personal.Contains("") ? "" : _personal.FirstOrDefault("");
    }

    public ImapData[] Lists { get; }

    /// <summary>The prefix of the user's own folders.</summary>
    public string Own { get; }

    /// <summary>Returns the prefix of a folder's namespace, or null if the folder is the user's own.</summary>
    public string? ForeignPrefixOf(string name)
    {
        var space = _all.Where(prefix => prefix.Length > 0 && (name.StartsWith(prefix, StringComparison.Ordinal) || name == prefix[..^1]))
            .MaxBy(prefix => prefix.Length) ?? "";
        return name == "INBOX" || (space == Own && name.Length > Own.Length) ? null : space;
    }

    /// <summary>Returns the prefixes of personal and public namespaces below which none of these names lies, as with <c>list = no</c>.</summary>
    public List<string> Unlisted(List<string> names) =>
    [
        .. _personal.Concat(_public).Where(prefix => prefix.Length > 0 && prefix != Own)
            .Where(prefix => !names.Exists(name => name.StartsWith(prefix, StringComparison.Ordinal))),
    ];

    /// <summary>True for a folder that belongs to no user.</summary>
    public bool IsPublic(string name) => ForeignPrefixOf(name) is { } prefix && _public.Contains(prefix) && !IsCalledVirtual(prefix);

    public bool IsPersonal(string prefix) => _personal.Contains(prefix);

    /// <summary>Only doveadm shows whether a folder is virtual. Without it, this name is all that tells.</summary>
    public static bool IsCalledVirtual(string prefix) => prefix.Contains("virtual", StringComparison.OrdinalIgnoreCase);

    private static List<string> PrefixesOf(IEnumerable<ImapData> lists) =>
        [.. lists.SelectMany(list => list.Items).Where(space => space.Items.Count > 1).Select(space => space.Items[0].Text)];
}
