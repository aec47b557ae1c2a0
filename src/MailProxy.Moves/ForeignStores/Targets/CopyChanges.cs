namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Finds what a Dovecot has done to the copy since the review before, in one run of one move.</summary>
internal sealed class CopyChanges
{
    private Review? _before;
    private bool _isLeftAlone;

    /// <param name="isLeftAlone">True if the move neither copies nor deletes before the next review.</param>
    public void Note(Review review, bool isLeftAlone) => (_before, _isLeftAlone) = (review, isLeftAlone);

    /// <summary>
    /// Returns the earlier UID of each missing message that has a new one. <c>imapc</c> tells dsync of no expunge. So if the user
    /// deletes a folder's newest messages just before a pass, it takes them for the copy's own.
    /// </summary>
    public Dictionary<Mail, uint> FindRenumbered(Review review)
    {
        var missing = review.Missing.FindAll(mail => mail.Message.Guid != 0);
        if (_before is null || missing.Count == 0)
        {
            return [];
        }

        var uids = _before.Copy.Mail.ToLookup(KeyOf, mail => mail.Uid);
        var renumbered = missing.Where(mail => uids.Contains(KeyOf(mail)) && !uids[KeyOf(mail)].Contains(mail.Uid));
        return renumbered.ToDictionary(mail => mail, mail => uids[KeyOf(mail)].Max());
    }

    /// <summary>Returns the live messages that have left the copy. Dovecot's autoexpunge runs when the move's session ends.</summary>
    public List<Mail> FindExpunged(Review review)
    {
        if (!_isLeftAlone)
        {
            return [];
        }

        var counters = review.Copy.Mailbox.Folders.Select(folder => (folder.Name, folder.UidValidity, folder.UidNext)).ToHashSet();
        var present = review.Copy.Mail.Select(mail => (mail.Folder.Name, mail.Uid)).ToHashSet();
        var gone = _before!.Copy.Mail.FindAll(mail => !present.Contains((mail.Folder.Name, mail.Uid))
            && counters.Contains((mail.Folder.Name, mail.Folder.UidValidity, mail.Folder.UidNext)));
        return [.. Matching.InPlace(gone, review.LiveMailbox, review.Present).Select(pair => pair.Other).OfType<Mail>()];
    }

    private static (string, UInt128) KeyOf(Mail mail) => (mail.Folder.Name, mail.Message.Guid);
}
