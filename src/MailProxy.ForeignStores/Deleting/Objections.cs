namespace MailProxy.ForeignStores.Deleting;

/// <summary>Words why nothing may be deleted in a copy.</summary>
internal static class Objections
{
    /// <summary>Returns sentences without the last full stop, or null if each missing message may be set aside.</summary>
    /// <param name="user">The canonical name.</param>
    public static string? Find(string user, Review review, List<Mail> missing, Fates fates)
    {
        var byFate = missing.ToLookup(fates.Of);
        var (copy, live) = (review.Copy.Account.Node.Id, review.Live.Node.Id);
        var merge = $"mailproxy user merge {ShellWord.Of(user)} --from {ShellWord.Of(copy)}";
        if (byFate[Fate.Lost].Any())
        {
            return $"{live} does not have {byFate[Fate.Lost].Count()} of its messages any more, and they do not look deleted by {user}. "
                + $"It may have been put back, or its UIDs or UIDVALIDITY change. {copy} still has them: bring them over with '{merge} --all'";
        }

        if (byFate[Fate.NeverThere].Any())
        {
            var counts = byFate[Fate.NeverThere].CountBy(mail => mail.Folder.Path).Select(folder => (folder.Key, folder.Value));
            var found = $"{ForeignMail.Describe([.. counts], user, live, copy)}. A move would delete it, and so would a purge";
            return fates.IsRouteOutdated
                ? $"{found}. {live} has only an old copy, so the route is out of date: run 'mailproxy locate {ShellWord.Of(user)} --pin', "
                    + $"or bring the mail over with '{merge} --all'"
                : $"{found}. Bring it over with '{merge}'";
        }

        return byFate[Fate.Unreadable].FirstOrDefault() is { } damaged ? OfUnreadable(copy, damaged) : null;
    }

    public static string OfUnreadable(string store, Mail mail) =>
        $"{store} cannot read UID {mail.Uid} of {PrintableText.Of(mail.Folder.Path)}, so it can be neither compared "
        + "nor set aside. Repair or expunge it there";
}
