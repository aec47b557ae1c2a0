namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>Brings mail to the live store that reached the old one after the last pass. Only a reference store can refuse such mail.</summary>
internal static class LateMail
{
    public static async Task<List<Mail>> FindAsync(OldCopy old, CopyRecord record, CancellationToken stop)
    {
        if (record.IsListed)
        {
            await old.Account.DigestAsync(old.Mail.Where(mail => mail.Message.Guid == 0), stop);
        }

        // Only the content tells a probe or a record from mail.
        var late = old.Mail.FindAll(record.IsLate);
        await old.Account.DigestAsync(late, stop);
        return late.FindAll(old.IsUsers);
    }

    /// <summary>Appends each late message that the live store lacks, so that a second run appends nothing. Returns their number.</summary>
    public static async Task<long> TakeAsync(OldCopy old, CopyRecord record, Account live, CancellationToken stop)
    {
        var late = await FindAsync(old, record, stop);
        if (late.Count == 0)
        {
            return 0;
        }

        var present = (await live.ReadAsync(stop)).AllMail();
        var unpaired = await Matching.FindUnpairedAsync(old.Account, old.Mail, live, present, stop);
        var count = await BringAsync(old, [.. unpaired.Intersect(late)], live, stop);
        record.AddSettled(late);
        return count;
    }

    /// <summary>Mail of a folder that the live store lacks goes to the INBOX.</summary>
    /// <exception cref="MoveException">A message was not appended.</exception>
    public static async Task<long> BringAsync(OldCopy old, List<Mail> late, Account live, CancellationToken stop)
    {
        var result = await MailAdder.CopyAsync(old.Account, late, live, createsFolders: false, stop);
        return result.Problems is [var problem, ..] ? throw new MoveException(problem) : result.Added;
    }
}
