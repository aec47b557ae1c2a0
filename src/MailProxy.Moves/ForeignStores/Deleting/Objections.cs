namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>Words why nothing may be deleted in a copy. Each message has sentences without the last full stop.</summary>
internal static class Objections
{
    /// <summary>Returns null if each missing message may be set aside.</summary>
    /// <param name="user">The canonical name.</param>
    public static MoveException? Find(string user, Review review, List<Mail> missing, MissingMail judge)
    {
        var refused = missing.ToLookup(mail => judge.Of(mail).Refusal);
        var (copy, live) = (review.Copy.Account.Node.Id, review.Live.Node.Id);
        var merge = $"mailproxy user merge {ShellWord.Of(user)} --from {ShellWord.Of(copy)}";
        if (refused[MoveCauses.Parted].Count() is > 0 and var parted)
        {
            return new(
                $"{live} does not have {parted} of its messages any more, and they do not look deleted by {user}. It may have been put back, "
                + $"it cannot read them, or its UIDs or UIDVALIDITY change. {copy} still has them: bring them over with '{merge} --all'")
            {
                Cause = MoveCauses.Parted,
            };
        }

        if (FindCutOff(review, [.. refused[MoveCauses.NotCopied]]) is { } cut)
        {
            return new($"{live}: UID {cut.Uid} of {PrintableText.Of(cut.Folder.Path)}: {MaildirSizes.CutOff}") { Cause = MoveCauses.Copy };
        }

        if (refused[MoveCauses.NotCopied].Any())
        {
            var counts = refused[MoveCauses.NotCopied].CountBy(mail => mail.Folder.Path).Select(folder => (folder.Key, folder.Value));
            var found = $"{ForeignMail.Describe([.. counts], user, live, copy)}. A move would delete it, and so would a purge";
            var advice = judge.IsRouteOutdated
                ? $"{live} has only an old copy, so the route is out of date: run 'mailproxy locate {ShellWord.Of(user)} --pin', "
                    + $"or bring the mail over with '{merge} --all'"
                : $"Bring it over with '{merge}'";
            return new($"{found}. {advice}") { Cause = MoveCauses.NotCopied };
        }

        return refused[MoveCauses.Damaged].Any() ? OfUnreadable(copy, [.. refused[MoveCauses.Damaged]]) : null;
    }

    public static MoveException OfUnreadable(string store, List<Mail> mail)
    {
        var more = mail.Count > 1 ? $" and {mail.Count - 1} more" : "";
        return new(
            $"{store} cannot read UID {mail[0].Uid} of {PrintableText.Of(mail[0].Folder.Path)}{more}, so that can be neither "
            + "compared nor set aside. Look for a missing key or plugin there, or a wrong size in its file's name. "
            + "Otherwise repair or expunge it there")
        {
            Cause = MoveCauses.Damaged,
        };
    }

    public static MoveException OfClosedFolder(string store, string folder) => new(
        $"{store} has the folder '{PrintableText.Of(folder)}' on its disk, and does not open it, so it cannot be set aside. "
        + "Give the user the right r on it, or move it away there")
    {
        Cause = MoveCauses.MailAtTarget,
    };

    // dsync copies the whole file of a message that IMAP cuts off, so the copy does not look like its original.
    private static Mail? FindCutOff(Review review, List<Mail> copies) =>
        Matching.InPlace(copies, review.LiveMailbox, review.Present)
            .FirstOrDefault(pair => pair.Other is { IsUnreadable: true, Message.FileSize: > 0 } other
                && other.Message.Size < pair.Mail.Message.Size)
            .Other;
}
