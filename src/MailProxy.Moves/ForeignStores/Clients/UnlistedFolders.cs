using System.Text.RegularExpressions;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>
/// Finds a user's folders on a Dovecot's disk. An ACL without the right <c>l</c> hides a folder from LIST and from
/// <c>doveadm mailbox list</c>, but not from dsync.
/// </summary>
/// <param name="root">What the path of each folder begins with. With Maildir++ it ends in a dot, otherwise in a slash.</param>
/// <param name="listed">The paths of the folders that LIST shows.</param>
internal sealed partial class UnlistedFolders(DovecotFiles files, string root, IEnumerable<string> listed)
{
    public const string Command = "fsIterDirs";

    public const int PathsAtOnce = 200;

    /// <summary>A home may have other directories than folders, and links that lead in a circle.</summary>
    public const int MostLevels = 10;

    private const string DboxMails = "dbox-Mails";
    private const int MostDirectories = 200_000;

    private static readonly string[] MailDirectories = ["cur", "new", "tmp", DboxMails];

    private readonly string _top = TopOf(root);
    private readonly bool _isFlat = !root.EndsWith('/');
    private readonly HashSet<string> _known =
        [.. listed.Select(path => path.EndsWith($"/{DboxMails}", StringComparison.Ordinal) ? path[..path.LastIndexOf('/')] : path)];

    /// <summary>The answer to <see cref="TopQuestion"/>, if it has just come with another request.</summary>
    public DoveadmAnswer? TopListing { get; init; }

    public static JsonObject TopQuestion(string root) => Question(TopOf(root));

    /// <summary>Returns the levels of each folder's name, as IMAP would send them.</summary>
    public async Task<List<string[]>> FindAsync(CancellationToken stop)
    {
        // The listed folders are asked for with the top, so that most users need one request.
        var nested = _known.Where(path => !_isFlat && path.StartsWith(root, StringComparison.Ordinal));
        HashSet<string> seen = [_top, .. nested];
        List<string> next = [.. seen];
        List<string[]> found = [];
        for (var level = 0; level < MostLevels && next.Count > 0 && seen.Count < MostDirectories; level++)
        {
            var listings = await ListAsync(next, stop);
            found.AddRange(listings.Where(one => IsUnlisted(one.Path, one.Names)).Select(one => LevelsOf(one.Path)));
            next = [.. listings.SelectMany(one => ChildrenOf(one.Path, one.Names)).Where(seen.Add)];
        }

        return found;
    }

    // Dovecot's listescape writes a character as a backslash and two hex digits.
    [GeneratedRegex(@"\\([0-9a-f]{2})")]
    private static partial Regex Escape();

    private static string TopOf(string root) => root[..root.LastIndexOf('/')];

    private static JsonObject Question(string directory) => new() { ["path"] = $"{directory}/" };

    /// <summary>Returns one level of a path as IMAP would send it.</summary>
    public static string NameOf(string level)
    {
        var name = Escape().Replace(level, found => $"{(char)Convert.ToByte(found.Groups[1].Value, 16)}");
        return Ascii.IsValid(name) ? name : Folder.Encode(name);
    }

    private string[] LevelsOf(string path) => [.. path[root.Length..].Split(_isFlat ? '.' : '/').Select(NameOf)];

    private bool IsUnlisted(string path, List<string> names) =>
        path != _top && !_known.Contains(path) && (names.Contains("cur") || names.Contains(DboxMails));

    private IEnumerable<string> ChildrenOf(string path, List<string> names)
    {
        if (_isFlat && path != _top)
        {
            return [];
        }

        // Dovecot deletes a Maildir by way of a name with two dots.
        var children = names.Except(MailDirectories).Where(name => name is not ['.', '.', ..]).Select(name => $"{path}/{name}");
        return children.Where(child => child.StartsWith(root, StringComparison.Ordinal) && !_known.Contains(child));
    }

    private async Task<List<(string Path, List<string> Names)>> ListAsync(List<string> paths, CancellationToken stop)
    {
        List<(string, List<string>)> listings = [];
        foreach (var some in paths.Chunk(PathsAtOnce))
        {
            var answers = TopListing is not null && some.SequenceEqual([_top])
                ? [TopListing]
                : await files.RunEachAsync(Command, [.. some.Select(Question)], stop);

            // A directory that the user may not list has nothing that a backup could delete.
            var names = answers.Select(answer => (answer.Rows as JsonArray ?? []).Select(row => $"{row?["path"]}").ToList());
            listings.AddRange(some.Zip(names));
        }

        return listings;
    }
}
