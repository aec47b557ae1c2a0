namespace MailProxy.MoveApi;

/// <summary>
/// Compares a copy with the live mail, and is the only place that answers "has the user deleted this?". Only a digest
/// shows that a message is there. UIDs merely tell why one is missing, and no answer is a reason to delete.
/// </summary>
public sealed class CopyComparison
{
    // A reference store that may have gone back in time skips 100,000 UIDs or more, counted from its earlier state.
    // A UIDNEXT that is this far ahead proves nothing.
    private const uint SkippedUids = 50_000;

    private readonly HashSet<UInt128> _messages;
    private readonly HashSet<UInt128> _scripts;
    private readonly ILookup<uint, LiveFolder> _byValidity;
    private readonly bool _isWhole;
    private readonly Absence _inInbox = Absence.Unexplained;

    /// <param name="copy">The folders of the copy, each with the UIDNEXT that it had when it was copied.</param>
    /// <param name="isWhole">False if the copy lists only some messages, or its contents were not read.</param>
    public CopyComparison(IEnumerable<LiveFolder> copy, LiveMail live, bool isWhole = true)
    {
        _messages = [.. live.Folders.SelectMany(folder => folder.Messages.Values)];
        HasDamagedMail = _messages.Remove(0);
        _messages.Remove(LiveFolder.Unread);
        _scripts = [.. live.Scripts];
        _byValidity = live.Folders.ToLookup(folder => folder.UidValidity);
        _isWhole = isWhole;

        var folders = copy.ToList();
        if (folders.Find(folder => folder.Name == MailboxName.Inbox) is { } inbox)
        {
            _inInbox = SuccessorOf(inbox) is { } successor ? Compare(inbox, successor) : Absence.Parted;
        }

        // One emptied folder is ordinary, such as the INBOX of a user of POP3.
        var filled = folders.FindAll(folder => folder.Messages.Count > 0);
        IsEmptied = filled.Count > 1 && filled.TrueForAll(HasLostAll);
    }

    /// <summary>True if the live INBOX does not continue that of the copy.</summary>
    public bool IsParted => _inInbox == Absence.Parted;

    /// <summary>True if several folders of the copy have mail, and the live mailbox has none of their UIDs.</summary>
    public bool IsEmptied { get; }

    /// <summary>True if the live mailbox lists a message that it cannot read.</summary>
    public bool HasDamagedMail { get; }

    /// <summary>Tells why scripts are missing, if some are. They have no UIDs, so the INBOX speaks for them.</summary>
    public Absence OfScripts => _inInbox == Absence.DeletedByUser ? WithDoubts(_inInbox) : Absence.Unexplained;

    public static IReadOnlyList<UInt128> DigestsOf(UserScripts? scripts) => [.. scripts?.Texts.Values.Select(DigestOf) ?? []];

    public bool Has(UInt128 message) => _messages.Contains(message);

    public bool HasScript(UInt128 script) => _scripts.Contains(script);

    /// <summary>Returns those of the scripts that the live store lacks.</summary>
    public UserScripts Missing(UserScripts scripts)
    {
        var present = scripts.Texts.Where(script => HasScript(DigestOf(script.Value)));
        var missing = scripts.Texts.RemoveRange(present.Select(script => script.Key));
        return new(missing, missing.ContainsKey(scripts.Active) ? scripts.Active : "");
    }

    /// <summary>Returns the live folder with the same UIDVALIDITY, which may have another name by now, or null.</summary>
    public LiveFolder? SuccessorOf(LiveFolder copy)
    {
        var candidates = _byValidity[copy.UidValidity].ToList();
        return candidates.Count == 1 ? candidates[0] : candidates.Find(folder => folder.Name == copy.Name);
    }

    /// <summary>True if the live folder is gone, or has only messages that came after the copy.</summary>
    public bool HasLostAll(LiveFolder copy) => SuccessorOf(copy)?.Messages.Keys.Any(uid => uid < copy.UidNext) != true;

    /// <summary>Tells why messages of this folder of the copy are missing, if some are.</summary>
    public Absence Explain(LiveFolder copy)
    {
        // A folder that is gone has no counters, so the INBOX speaks for it.
        var absence = SuccessorOf(copy) is { } successor ? Compare(copy, successor) : _inInbox;
        if (absence == Absence.DeletedByUser && IsParted)
        {
            return Absence.Unexplained;
        }

        return WithDoubts(absence);
    }

    /// <summary>Tells why one message of this folder of the copy is missing.</summary>
    public Absence Explain(LiveFolder copy, uint uid)
    {
        // The live folder has never given this UID out, or has something else under it.
        if (SuccessorOf(copy) is { } successor && (uid >= successor.UidNext || successor.Messages.ContainsKey(uid)))
        {
            return Absence.Parted;
        }

        return Explain(copy);
    }

    private static UInt128 DigestOf(string script) => MailDigest.Exact(Encoding.UTF8.GetBytes(script));

    private static bool HasOtherMail(LiveFolder copy, LiveFolder live)
    {
        foreach (var (uid, digest) in live.Messages.Where(message => message.Key < copy.UidNext))
        {
            if (!copy.Messages.TryGetValue(uid, out var own) || (digest != own && digest != 0 && own != 0))
            {
                return true;
            }
        }

        return false;
    }

    private Absence Compare(LiveFolder copy, LiveFolder live)
    {
        // After a restore, new mail gets UIDs above those that the lost messages had.
        var hasSkippedCopy = live.Skipped is { } skipped && copy.UidNext > skipped.First && copy.UidNext < skipped.End;
        if (live.UidNext < copy.UidNext || hasSkippedCopy || (_isWhole && HasOtherMail(copy, live)))
        {
            return Absence.Parted;
        }

        return live.UidNext - copy.UidNext >= SkippedUids ? Absence.Unexplained : Absence.DeletedByUser;
    }

    private Absence WithDoubts(Absence absence)
    {
        if (absence != Absence.DeletedByUser)
        {
            return absence;
        }

        // A message that cannot be read may be the missing one, filed elsewhere.
        if (HasDamagedMail)
        {
            return Absence.Unexplained;
        }

        return IsEmptied ? Absence.Emptied : Absence.DeletedByUser;
    }
}
