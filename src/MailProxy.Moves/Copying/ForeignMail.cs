namespace MailProxy.Moves.Copying;

/// <summary>Finds the messages at a new store that never came from the old one.</summary>
internal static class ForeignMail
{
    /// <summary>The folder that marks a mailbox from which the user has moved. What such a mailbox lacks was purged, and not expunged by the user.</summary>
    public const string OldCopyMark = "MailProxy-old-copy";

    private const int NamedFolders = 10;

    /// <summary>Words a result of <see cref="Find"/> as a sentence without a full stop.</summary>
    public static string Describe(IReadOnlyList<(string Folder, int Count)> foreign, string user, string from, string to) =>
        $"{to} has mail of {user} that is not known to come from {from}: "
        + string.Join(", ", foreign.Take(NamedFolders).Select(one => $"{one.Count} in {PrintableText.Of(one.Folder)}"))
        + (foreign.Count > NamedFolders ? ", and more" : "");

    /// <summary>
    /// A message came from the old store if that store has it, in whatever folder, or has expunged it. It counts as expunged if its folder is a copy of a
    /// folder of the old store, and that folder has given out the UID and does not have it any more.
    /// </summary>
    /// <returns>The folders of the new store that have other messages, each with their number.</returns>
    /// <param name="excusesExpunged">False if no message counts as expunged.</param>
    public static IReadOnlyList<(string Folder, int Count)> Find(
        IReadOnlyList<MailFolder> source, IReadOnlyList<MailFolder> target, bool excusesExpunged = true)
    {
        var known = source.SelectMany(folder => folder.Messages.Values).ToHashSet();
        var byValidity = source.ToLookup(folder => folder.UidValidity);
        foreach (var folder in target)
        {
            if (excusesExpunged && OriginalOf(folder, [.. byValidity[folder.UidValidity]]) is { } original)
            {
                known.UnionWith(FindExpunged(folder, original));
            }
        }

        return [.. target.Select(folder => (folder.Name, Count: folder.Messages.Values.Count(digest => !known.Contains(digest)))).Where(one => one.Count > 0)];
    }

    // Nothing records how far the copy went, so it counts as a copy of the original as that is now.
    private static IEnumerable<UInt128> FindExpunged(MailFolder copy, MailFolder original)
    {
        var copied = new LiveFolder(original.Name, copy.UidValidity, Math.Min(copy.UidNext, original.UidNext), copy.Messages);
        var live = new LiveFolder(original.Name, original.UidValidity, original.UidNext, original.Messages);
        var comparison = new CopyComparison([copied], new("", [live], []), isWhole: false);
        var expunged = copy.Messages.Where(message => comparison.Explain(copied, message.Key) == Absence.DeletedByUser);
        return expunged.Select(message => message.Value);
    }

    // A UIDVALIDITY is often the time in seconds, so unrelated folders can have the same. A folder with another name is therefore taken for the renamed
    // original only if it has the same id, or a message in common.
    private static MailFolder? OriginalOf(MailFolder copy, List<MailFolder> alike) => alike.Find(folder => folder.Guid is not null && copy.Guid is not null
        ? folder.Guid == copy.Guid
        : folder.Name == copy.Name || copy.Messages.Any(message => folder.Messages.TryGetValue(message.Key, out var digest) && digest == message.Value));
}
