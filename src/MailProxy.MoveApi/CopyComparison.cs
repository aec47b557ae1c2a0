namespace MailProxy.MoveApi;

/// <summary>
/// Compares a copy with the live mail. Only a digest shows that a message is there. UIDs merely tell why one is missing.
/// </summary>
public sealed class CopyComparison
{
    // A reference store that may have gone back in time skips 100,000 UIDs or more, counted from its earlier state.
    // A UIDNEXT that is this far ahead proves nothing.
    private const uint SkippedUids = 50_000;

    private readonly HashSet<UInt128> _messages;
    private readonly HashSet<UInt128> _scripts;
    private readonly ILookup<uint, LiveFolder> _byValidity;
    private readonly Absence _inInbox = Absence.Unexplained;

    /// <param name="copy">The folders of the copy.</param>
    public CopyComparison(IEnumerable<LiveFolder> copy, LiveMail live)
    {
        _messages = [.. live.Folders.SelectMany(folder => folder.Messages.Values).Where(digest => digest != 0)];
        _scripts = [.. live.Scripts];
        _byValidity = live.Folders.ToLookup(folder => folder.UidValidity);
        if (copy.FirstOrDefault(folder => folder.Name == MailboxName.Inbox) is { } inbox)
        {
            _inInbox = SuccessorOf(inbox) is { } successor ? Compare(inbox, successor) : Absence.Parted;
        }
    }

    /// <summary>Scripts have no UIDs, so the INBOX speaks for them.</summary>
    public bool AreScriptsDeletedByUser => _inInbox == Absence.DeletedByUser;

    public static IReadOnlyList<UInt128> DigestsOf(UserScripts? scripts) => [.. scripts?.Texts.Values.Select(DigestOf) ?? []];

    public bool Has(UInt128 message) => _messages.Contains(message);

    /// <summary>Returns those of the scripts that the live store lacks.</summary>
    public UserScripts Missing(UserScripts scripts)
    {
        var present = scripts.Texts.Where(script => _scripts.Contains(DigestOf(script.Value)));
        var missing = scripts.Texts.RemoveRange(present.Select(script => script.Key));
        return new(missing, missing.ContainsKey(scripts.Active) ? scripts.Active : "");
    }

    /// <summary>Returns the live folder with the same UIDVALIDITY, which may have another name by now, or null.</summary>
    public LiveFolder? SuccessorOf(LiveFolder copy)
    {
        var candidates = _byValidity[copy.UidValidity].ToList();
        return candidates.Count == 1 ? candidates[0] : candidates.Find(folder => folder.Name == copy.Name);
    }

    /// <summary>Tells why messages of this folder of the copy are missing, if some are.</summary>
    public Absence Explain(LiveFolder copy)
    {
        if (SuccessorOf(copy) is not { } successor)
        {
            // The user may have deleted the folder, but nothing shows that.
            return _inInbox == Absence.Parted ? Absence.Parted : Absence.Unexplained;
        }

        var absence = Compare(copy, successor);
        if (absence == Absence.DeletedByUser && _inInbox == Absence.Parted)
        {
            return Absence.Unexplained;
        }

        return absence;
    }

    private static UInt128 DigestOf(string script) => MailDigest.Exact(Encoding.UTF8.GetBytes(script));

    private static Absence Compare(LiveFolder copy, LiveFolder live)
    {
        if (live.UidNext < copy.UidNext)
        {
            return Absence.Parted;
        }

        var isInDoubt = live.UidNext - copy.UidNext >= SkippedUids;
        foreach (var (uid, digest) in live.Messages.Where(message => message.Key < copy.UidNext))
        {
            if (!copy.Messages.TryGetValue(uid, out var own))
            {
                return Absence.Parted;
            }

            if (digest == 0 || own == 0)
            {
                isInDoubt = true;
            }
            else if (digest != own)
            {
                return Absence.Parted;
            }
        }

        return isInDoubt ? Absence.Unexplained : Absence.DeletedByUser;
    }
}

/// <summary>Why the live mailbox lacks a message of a copy.</summary>
public enum Absence
{
    /// <summary>The live folder continues the copy, so it has most likely had the message.</summary>
    DeletedByUser,

    Unexplained,

    /// <summary>The live mailbox does not continue the copy.</summary>
    Parted,
}
