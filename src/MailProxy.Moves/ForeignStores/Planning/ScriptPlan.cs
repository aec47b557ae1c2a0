namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>A user's Sieve scripts as the new store gets them: with the folders' new names, and each changed one's original beside it.</summary>
internal sealed class ScriptPlan
{
    private const string OriginalsEnd = "-before-move";

    private readonly FolderPlan _folders;
    private readonly Dictionary<string, string> _names = [];

    /// <param name="copy">The folders as they have arrived, or null before the copy.</param>
    public ScriptPlan(Scripts scripts, FolderPlan folders, Mailbox? copy, SieveTools sieve)
    {
        _folders = folders;
        foreach (var folder in folders.Source.Folders.Where(folder => folder.Name != "INBOX"))
        {
            var arrived = copy is null ? null : FolderPlan.CopyOf(folder, copy);
            if (arrived is not null && arrived.Path != folder.Path && arrived.Path == folder.FullPath)
            {
                _folders = folders with { DropsPrefix = false };
            }

            // Without sieve_utf8fileinto, Cyrus's scripts have the names in IMAP's own encoding.
            _names[folder.UnicodeName] = arrived?.UnicodeName ?? folders.NameOf(folder.UnicodeName);
            if (folders.Way != CopyWay.Dsync)
            {
                _names.TryAdd(folder.Name, _names[folder.UnicodeName]);
            }
        }

        Wanted = scripts with { All = [.. scripts.All.SelectMany(script => Follow(script, scripts, sieve))] };
    }

    public Scripts Wanted { get; }

    /// <summary>The rules whose folder gets another name.</summary>
    public List<ScriptRule> Changed { get; } = [];

    /// <summary>The rules whose folder is only known when the script runs.</summary>
    public List<ScriptRule> Unknown { get; } = [];

    public static bool IsKeptOriginal(Script script, Scripts all) =>
        script.Name.Contains(OriginalsEnd, StringComparison.Ordinal) && script.Name != all.Active;

    private Script[] Follow(Script script, Scripts all, SieveTools sieve)
    {
        if (IsKeptOriginal(script, all))
        {
            return [script];
        }

        var text = sieve.RenameFolders(script.Text, (name, line) => Follow(new(script.Name, line, name)));
        if (text == script.Text)
        {
            return [script];
        }

        var kept = script.Name + OriginalsEnd;
        for (var number = 2; all.Find(kept) is not null; number++)
        {
            kept = $"{script.Name}{OriginalsEnd}-{number}";
        }

        return [new(script.Name, Encoding.UTF8.GetBytes(text)), script with { Name = kept }];
    }

    private string Follow(ScriptRule rule)
    {
        // RFC 5229 3.
        if (rule.Folder.Contains("${", StringComparison.Ordinal))
        {
            if (_folders.ChangesNames)
            {
                Unknown.Add(rule);
            }

            return rule.Folder;
        }

        var meant = _names.ContainsKey(rule.Folder) ? rule.Folder : _folders.Source.Naming.WithCapitalInbox(rule.Folder);
        var name = _names.GetValueOrDefault(meant) ?? _folders.NameOf(meant);
        if (name != rule.Folder)
        {
            Changed.Add(rule);
        }

        return name;
    }
}

internal sealed record ScriptRule(string Script, int Line, string Folder)
{
    public override string ToString() => PrintableText.Of($"line {Line} of the Sieve script '{Script}' ('{Folder}')");
}

/// <param name="ProblemOf">Returns why a reference store cannot run a script, or null.</param>
/// <param name="RenameFolders">Passes each folder's name in a script, and its line, to a function that returns the new name.</param>
internal sealed record SieveTools(Func<string, string?> ProblemOf, Func<string, Func<string, int, string>, string> RenameFolders);
