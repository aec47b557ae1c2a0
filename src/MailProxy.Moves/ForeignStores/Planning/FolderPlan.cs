using System.IO.Enumeration;

namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>
/// Says what each of a user's own folders is called at the new store, what is left out, and what cannot be kept. The forecast,
/// the copy, the scripts, the comparison and the purge all ask here. Names are in Unicode.
/// </summary>
/// <param name="Source">Its <see cref="Mailbox.Folders"/> are the user's own, without parents that cannot have mail.</param>
internal sealed record FolderPlan(Mailbox Source, Naming Target, CopyWay Way)
{
    /// <summary>False if a copy by imapc shows that the new Dovecot has no <c>imapc_list_prefix</c>, which no command tells.</summary>
    public bool DropsPrefix { get; init; } = true;

    /// <summary>The folders whose name the new store cannot have on its disk.</summary>
    public IReadOnlyList<Folder> TooLong { get; init; } = [];

    public IEnumerable<Folder> Renamed => Source.Folders.Where(folder => NameOf(folder.UnicodeName) != folder.UnicodeName);

    /// <summary>False if every name means the same at both stores.</summary>
    public bool ChangesNames => Source.Separator != Target.Separator || NameOf($"{Source.Naming.Prefix}a.b") != $"{Source.Naming.Prefix}a.b";

    /// <summary>
    /// dsync of Dovecot 2.3.19 and 2.3.20 runs out of memory if it has a name with two levels, and the other store has another separator and
    /// tells of a deleted folder.
    /// </summary>
    public bool TroublesOldDsync => Way == CopyWay.Dsync && Source.Separator != Target.Separator
        && Source.Folders.Any(folder => folder.Name.Contains(Source.Separator, StringComparison.Ordinal));

    /// <summary>Finds the copy of another store's folder. It has the same UIDVALIDITY, but may have another name.</summary>
    public static Folder? CopyOf(Folder original, Mailbox copies)
    {
        if (original.Name == "INBOX")
        {
            return copies.Inbox;
        }

        var continued = copies.Folders.Where(folder => folder.UidValidity == original.UidValidity && folder.Name != "INBOX").ToList();
        return FindAlike(original, continued, path => path)
            ?? FindAlike(original, continued, path => string.Concat(path.Where(one => one is >= ' ' and not ('.' or '/' or '_'))))
            ?? FindAlike(original, continued, path => string.Concat(path.Where(char.IsLetterOrDigit)))
            ?? continued.Find(folder => folder.FullPath == $"INBOX/{original.FullPath}" || original.FullPath == $"INBOX/{folder.FullPath}")
            ?? FindAlike(original, copies.Folders, path => path);
    }

    /// <summary>Returns the name at the new store, also for a folder that does not exist yet.</summary>
    public string NameOf(string name)
    {
        var source = Source.Naming;
        if (name.Equals("INBOX", StringComparison.OrdinalIgnoreCase))
        {
            return name;
        }

        if (Way == CopyWay.Push)
        {
            return StoreLimits.NameOf(source.PathOf(name)) ?? source.PathOf(name);
        }

        // dsync takes the old prefix for a level like any other.
        if (Way == CopyWay.Dsync)
        {
            return Target.Join(name.Split(source.Separator));
        }

        var listed = DropsPrefix && source.HasPrefix(name) ? name[source.Prefix.Length..] : name;
        return Target.Prefix + Target.Join(listed.Split(source.Separator));
    }

    /// <summary>Returns the masks with which dsync leaves other people's folders out, in the names of both stores.</summary>
    public IEnumerable<string> ExcludedMasks()
    {
        var spaces = Source.Foreign.Where(prefix => prefix.Length > 1 && prefix.EndsWith(Source.Separator));
        var names = Source.Others.Concat(spaces.SelectMany(prefix => new[] { prefix[..^1], $"{prefix}*" })).Select(Folder.Decode);

        // Without its prefix, a folder of the user's may get the name of a public one. imapc then lists only the user's.
        var own = Source.Folders.Select(folder => NameOf(folder.UnicodeName)).ToList();
        return names.SelectMany(name => new[] { name, NameOf(name) }).Distinct()
            .Where(mask => Way != CopyWay.Imapc || !own.Exists(name => FileSystemName.MatchesSimpleExpression(mask, name, ignoreCase: false)));
    }

    /// <exception cref="MoveException">The new store cannot have one of the folders.</exception>
    public void RequireFit(string store)
    {
        var problem = Source.Folders.Select(folder => ProblemOf(folder, store)).FirstOrDefault(text => text is not null) ?? FindClash(store);
        if (problem is not null)
        {
            throw new MoveException(PrintableText.Of(problem)) { Cause = MoveCauses.Names };
        }
    }

    private static Folder? FindAlike(Folder original, IReadOnlyList<Folder> folders, Func<string, string> keyOf)
    {
        var (full, own) = (keyOf(original.FullPath), keyOf(original.Path));
        return folders.FirstOrDefault(folder => keyOf(folder.FullPath) == full) ?? folders.FirstOrDefault(folder => keyOf(folder.Path) == own);
    }

    private string? ProblemOf(Folder folder, string store)
    {
        var name = folder.UnicodeName;
        var isImpossible = Way == CopyWay.Push ? StoreLimits.NameOf(folder.Path) is null : TooLong.Contains(folder);
        if (isImpossible)
        {
            return $"{store} cannot have a folder with the name '{folder.Path}'. Rename it first.";
        }

        if (Way == CopyWay.Imapc && Target.Prefix.Length == 0 && Source.Naming.IsSecondInbox(name))
        {
            return $"without its prefix, '{name}' would become a part of the INBOX at {store}. Rename it first.";
        }

        if (Way == CopyWay.Dsync && name != "INBOX" && !Target.HasPrefix(NameOf(name)))
        {
            return $"{store} has the prefix '{Target.Prefix}', so dsync finds no place for '{name}'. "
                + $"Rename it to '{Target.Prefix[..^1]}{Source.Separator}{name}' first.";
        }

        if (Target.Spaces?.ForeignPrefixOf(Folder.Encode(NameOf(name))) is { Length: > 0 } taken)
        {
            return $"{store} has other people's folders below '{Folder.Decode(taken)}', where '{name}' would lie. Rename it first.";
        }

        if (Way == CopyWay.Imapc && folder.IsUnlisted)
        {
            return $"an ACL hides '{name}' from LIST, so imapc would leave it out. Give the user the right l on it first.";
        }

        return Way == CopyWay.Dsync && folder is { IsApart: true, Messages.Count: > 0 }
            ? $"'{name}' lies in a hidden namespace of its own, which dsync leaves out. Move its mail to another folder, or give --via."
            : null;
    }

    private string? FindClash(string store)
    {
        var clash = Source.Folders.Select(folder => folder.UnicodeName).GroupBy(NameOf).FirstOrDefault(names => names.Count() > 1);
        return clash is null ? null : $"'{string.Join("' and '", clash)}' would both become '{clash.Key}' at {store}. Rename one first.";
    }
}

internal enum CopyWay
{
    Push, // This process reads by IMAP, and writes to a reference store.
    Dsync, // The new Dovecot asks the old one in doveadm's own protocol.
    Imapc, // The new Dovecot reads by IMAP.
}
