namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>
/// Finds the folders of a Dovecot's namespaces with <c>hidden = yes</c>, which IMAP lists like the user's own. They lie outside the
/// user's mail directory. A public one also lies outside the home, at a path without the user's name. A virtual one has a file with its search.
/// </summary>
internal sealed class HiddenNamespaces(Doveadm doveadm, DovecotFiles files, string user)
{
    // No folder has this name. Its path shows where the user's folders lie.
    private const string Unused = "MailProxy-unused";

    // Only mbox has the indexes of folders in this directory.
    private const string MboxIndexes = "/.imap/";
    private const int FoldersAtOnce = 200;

    private readonly Dictionary<string, bool> _isOutside = new() { ["INBOX"] = false };
    private readonly HashSet<string> _apart = [];
    private readonly HashSet<string> _public = [];
    private readonly HashSet<string> _virtual = [];
    private readonly HashSet<string> _paths = [];

    // The paths that expected folders have, or would have, below the root of the names without a prefix.
    private readonly Dictionary<string, string> _foreseen = [];
    private List<string> _expected = [];
    private string? _root;
    private List<string[]>? _unlisted;

    // The directories at the top, if they came with the last answer about the root.
    private DoveadmAnswer? _topListing;

    /// <summary>The folders of the user's own that <see cref="FindAsync"/> has got, other than the INBOX.</summary>
    public IEnumerable<string> OwnFolders => _isOutside.Where(folder => folder is { Value: false, Key: not "INBOX" }).Select(folder => folder.Key);

    /// <summary>False if Dovecot tells no path for a new folder, as with <c>LAYOUT=index</c>. Known after a listing.</summary>
    public bool CanListDisk => _root is not null;

    /// <summary>Known after a listing.</summary>
    public bool IsMbox { get; private set; }

    /// <summary>Lets the next request by <see cref="RunWithRootAsync"/> also ask where these folders would lie, which saves a request later.</summary>
    public void Expect(IEnumerable<string> folders) => _expected = [.. folders.Take(FoldersAtOnce)];

    /// <summary>True for a folder that <see cref="FindAsync"/> has found to be public.</summary>
    public bool IsPublic(string name) => _public.Contains(name);

    /// <summary>True for a folder of the user's own that <see cref="FindAsync"/> has seen outside the mail directory.</summary>
    public bool IsApart(string name) => _apart.Contains(name);

    /// <summary>Returns the public and the virtual folders.</summary>
    /// <param name="prefix">The prefix of the user's own folders.</param>
    public async Task<HashSet<string>> FindAsync(string prefix, IReadOnlyList<string> folders, CancellationToken stop)
    {
        _topListing = null;
        foreach (var name in folders.Where(name => prefix.Length == 0 && _foreseen.ContainsKey(name)))
        {
            _paths.Add(_foreseen[name]);
            _isOutside[name] = false;
        }

        foreach (var names in folders.Where(name => !_isOutside.ContainsKey(name)).Chunk(FoldersAtOnce).ToList())
        {
            var answers = await RunWithRootAsync([.. names.Select(Question)], prefix, stop);
            var root = _root;
            foreach (var (name, answer) in names.Zip(answers))
            {
                var path = PathOf(answer);
                _paths.Add(path ?? "");
                var isElsewhere = root is not null && path is not null && !path.StartsWith(root, StringComparison.Ordinal);
                if (isElsewhere && await IsPublicAsync(path!, stop))
                {
                    _public.Add(name);
                }

                _isOutside[name] = IsPublic(name) || (isElsewhere && await IsVirtualAsync(path!, stop));

                // An escape character, or a level below the INBOX, may change the first letters of a path.
                if (isElsewhere && !_isOutside[name] && !path!.StartsWith(root![..(root!.LastIndexOf('/') + 1)], StringComparison.Ordinal))
                {
                    _apart.Add(name);
                }
            }
        }

        return [.. folders.Where(name => _isOutside[name])];
    }

    /// <summary>Returns the user's folders that are on the disk, and that <see cref="FindAsync"/> had not got by then. Call that just before.</summary>
    public async Task<List<string>> FindUnlistedAsync(string prefix, char separator, CancellationToken stop)
    {
        _unlisted ??= await FindOnDiskAsync(prefix, stop);
        return _unlisted.ConvertAll(levels => prefix + string.Join(separator, levels));
    }

    /// <summary>True if the user has no folder on the disk. Call <see cref="RunWithRootAsync"/> just before. Needs no login, which would create an INBOX.</summary>
    public async Task<bool> HasNoFolderAsync(CancellationToken stop)
    {
        var isEmpty = (await ListDiskAsync([], _topListing, stop)).Count == 0;
        _unlisted = isEmpty ? [] : null;
        return isEmpty;
    }

    /// <summary>True if each of these folders is only a search in others.</summary>
    public async Task<bool> AreVirtualAsync(IEnumerable<string> folders, CancellationToken stop)
    {
        foreach (var name in folders.Where(name => !_virtual.Contains(name)))
        {
            if (PathOf((await doveadm.RunAsync([Question(name)], stop))[0]) is not { } path || !await IsVirtualAsync(path, stop))
            {
                return false;
            }

            _virtual.Add(name);
        }

        return true;
    }

    /// <summary>Runs commands for the user, and asks in the same request where the folders lie. Each request costs Dovecot a process.</summary>
    public async Task<IReadOnlyList<DoveadmAnswer>> RunWithRootAsync(
        IReadOnlyList<(string, JsonObject)> commands, string prefix, CancellationToken stop)
    {
        var expected = prefix.Length == 0 ? _expected : [];
        _expected = [];
        List<(string, JsonObject)> all =
            [.. commands, Question(prefix + Unused), DovecotFiles.PathQuestion(user, "index", prefix + Unused), .. expected.Select(Question)];
        var guess = doveadm.LastRoot?.GuessFor(user);
        if (guess is not null)
        {
            all.Add((UnlistedFolders.Command, DovecotFiles.InFileSystem(UnlistedFolders.TopQuestion(guess), await doveadm.VersionAsync(stop))));
        }

        var answers = await doveadm.RunAsync(all, stop);
        var root = _root = PathOf(answers[commands.Count])?.Split(Unused)[0];
        IsMbox = PathOf(answers[commands.Count + 1])?.Contains(MboxIndexes, StringComparison.Ordinal) == true;
        _topListing = guess is not null && root == guess ? answers[^1] : null;
        foreach (var (name, answer) in expected.Zip(answers.Skip(commands.Count + 2)))
        {
            if (root is not null && PathOf(answer) is { } path && path.StartsWith(root, StringComparison.Ordinal))
            {
                _foreseen[name] = path;
            }
        }

        return answers;
    }

    /// <summary>Makes the next listing look at the disk again.</summary>
    public void ForgetUnlisted() => _unlisted = null;

    private static string? PathOf(DoveadmAnswer answer) =>
        answer.Rows is JsonArray and [{ } row] && $"{row["path"]}" is ['/', ..] path ? path : null;

    private async Task<List<string[]>> FindOnDiskAsync(string prefix, CancellationToken stop)
    {
        if (_root is null)
        {
            await RunWithRootAsync([], prefix, stop);
        }

        // Nobody has asked for the path of the INBOX, which IMAP always lists.
        return await ListDiskAsync([.. _paths, $"{_root}INBOX"], _topListing, stop);
    }

    private async Task<List<string[]>> ListDiskAsync(IEnumerable<string> listed, DoveadmAnswer? topListing, CancellationToken stop)
    {
        if (_root is not { } root)
        {
            return [];
        }

        if (IsMbox)
        {
            return await new UnlistedMboxes(files, root, listed).FindAsync(stop);
        }

        var found = await new UnlistedFolders(files, root, listed) { TopListing = topListing }.FindAsync(stop);
        doveadm.NoteRoot(new(user, root));
        return found;
    }

    // Without a type, doveadm tells the path of the index, which may lie on another disk.
    private (string, JsonObject) Question(string name) => DovecotFiles.PathQuestion(user, "mailbox", name);

    private async Task<bool> IsPublicAsync(string path, CancellationToken stop)
    {
        if (path.Split('/').Intersect([user, user.Split('@')[0]]).Any())
        {
            return false;
        }

        var home = await files.HomeAsync(stop);
        return home.Length == 0 || !path.StartsWith($"{home}/", StringComparison.Ordinal);
    }

    private async Task<bool> IsVirtualAsync(string path, CancellationToken stop) =>
        (await files.RunAsync("fsStat", new() { ["path"] = $"{path}/dovecot-virtual" }, stop)).Exit == 0;
}
