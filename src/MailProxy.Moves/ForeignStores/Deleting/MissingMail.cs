namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>
/// Finds out by the <see cref="CopyRecord"/> whether the live store ever had a message that it lacks. Whether the user
/// has deleted such a one is for <see cref="CopyComparison"/> to say.
/// </summary>
/// <param name="record">Null if the copy has none.</param>
internal sealed class MissingMail(Review review, CopyRecord? record)
{
    private readonly Dictionary<string, LiveFolder> _copied = [];

    /// <summary>The live folders before a pass that may have copied mail since the record was made, or null.</summary>
    public Watermarks? Pass { get; init; }

    /// <summary>True if an earlier command may have copied mail since the record was made, and has left no <see cref="Pass"/>.</summary>
    public bool IsRecordBehind { get; init; }

    /// <summary>True if the routes lead to an old copy. What that lacks was purged, or came later.</summary>
    public bool IsRouteOutdated { get; init; }

    /// <summary>The UIDs under which messages were copied that have other ones now.</summary>
    public Dictionary<Mail, uint> Renumbered { get; init; } = [];

    // Most reviews find nothing missing, and the user may be on hold.
    private CopyComparison Comparison => field ??= Compare();

    public Verdict Of(Mail mail)
    {
        if (mail.Digest == 0)
        {
            return Verdict.Damaged;
        }

        if (IsRouteOutdated)
        {
            return Verdict.NotCopied;
        }

        if (Renumbered.TryGetValue(mail, out var uid))
        {
            return Of(new Mail(mail.Folder, mail.Message with { Uid = uid }) { Digest = mail.Digest });
        }

        var comparison = Comparison;
        var folder = _copied[mail.Folder.Name];
        if (FolderPlan.CopyOf(mail.Folder, review.LiveMailbox)?.Skipped.Contains(mail.Uid) == true)
        {
            // This may be the last copy that can be read.
            return new(Absence.Unexplained);
        }

        var absence = comparison.Explain(folder, mail.Uid);
        if (record?.IsLate(mail) != false)
        {
            return OfUnrecorded(mail, absence, isFolderGone: comparison.SuccessorOf(folder) is null);
        }

        if (comparison.IsParted || review.LiveCannotRead(mail))
        {
            return Verdict.Parted;
        }

        // Late mail that was brought over has got a UID that is not recorded.
        var wasCopied = record.IsListed ? record.WasCopied(mail) : mail.Uid < record.Marks.Of(mail.Folder);
        if (!wasCopied)
        {
            return new(Absence.Unexplained);
        }

        return absence == Absence.Parted ? Verdict.Parted : new(absence);
    }

    /// <summary>True if the message's own folder shows that. A restored store lacks whole folders too.</summary>
    public bool IsSurelyDeleted(Mail mail) =>
        Of(mail).Absence == Absence.DeletedByUser && Comparison.SuccessorOf(_copied[mail.Folder.Name]) is not null;

    public Absence Of(Script script) =>
        !IsRouteOutdated && record?.WasCopied(script) == true ? Comparison.OfScripts : Absence.Unexplained;

    private Verdict OfUnrecorded(Mail mail, Absence absence, bool isFolderGone)
    {
        if (absence == Absence.Parted || review.LiveCannotRead(mail))
        {
            return Verdict.NotCopied;
        }

        if (Pass?.Find(mail.Folder) is not null)
        {
            return Comparison.IsParted ? Verdict.Parted : new(absence);
        }

        var mayBeCopy = record is null || IsRecordBehind;
        return mayBeCopy && !isFolderGone ? new(Absence.Unexplained) : Verdict.NotCopied;
    }

    private CopyComparison Compare()
    {
        var (copy, live) = (review.Copy.Mailbox, review.LiveMailbox);
        var originals = copy.Folders.ToDictionary(folder => folder.Name, folder => FolderPlan.CopyOf(folder, live));
        foreach (var folder in copy.Folders)
        {
            // Some servers give all folders that were made in one second the same UIDVALIDITY.
            var original = originals[folder.Name];
            var isTaken = original is null && originals.Values.Any(other => other?.UidValidity == folder.UidValidity);
            var next = Pass?.Find(folder) ?? record?.Marks.Find(folder) ?? Math.Min(folder.UidNext, original?.UidNext ?? uint.MaxValue);
            var messages = folder.Messages.Where(message => message.Uid < next).ToDictionary(message => message.Uid, _ => LiveFolder.Unread);
            _copied[folder.Name] = new(original?.Path ?? folder.Path, isTaken ? 0 : folder.UidValidity, next, messages);
        }

        var others = _copied.Where(folder => folder.Key != "INBOX" && folder.Key != copy.Mark?.Name).Select(folder => folder.Value);
        return new([.. CopiedInbox(), .. others], review.ToLiveMail(), isWhole: false);
    }

    // Dovecot may give an INBOX that never had mail another UIDVALIDITY, which then shows nothing.
    private LiveFolder[] CopiedInbox()
    {
        var counters = Pass?.Inbox ?? record?.Marks.Inbox;
        if (counters is null || (counters.UidNext <= 1 && counters.UidValidity != review.LiveMailbox.Inbox?.UidValidity))
        {
            return [];
        }

        var inbox = _copied.GetValueOrDefault("INBOX");
        return [inbox?.UidValidity == counters.UidValidity ? inbox : counters.ToFolder()];
    }
}
