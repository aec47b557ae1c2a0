namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>Adds the mail at a store that is no reference store to the live mailbox, and leaves it as an old copy.</summary>
internal sealed class ForeignMerge(ForeignStoreAccess access, MoveContext context, UserCopies copies, TextWriter notes)
{
    public async Task<MergeResult> RunAsync(bool all, LockCheck requireRoute, CancellationToken stop)
    {
        var live = await access.FindAccountAsync(context, copies.Live, copies.User, stop);
        var source = access.AccountOf(context, copies.Old, copies.OldName ?? live.Name);
        if (copies.OldName is not null)
        {
            await RequireNobodysAsync(source, stop);
        }

        var old = await OldCopy.ReadIfAnyAsync(source, stop);
        var mailbox = await live.ReadAsync(stop);
        var present = mailbox.AllMail();
        await Task.WhenAll(source.DigestAsync(old.Mail, stop), live.DigestAsync(present, stop));

        var usersMail = old.Mail.FindAll(old.IsUsers);
        var lacking = Matching.FindUnpaired(usersMail, present);
        var record = all ? null : old.Record;
        var scripts = (await source.ReadScriptsAsync(stop) ?? Scripts.None).All.Where(script => script.Digest != Probes.Script.Digest);
        var wanted = lacking.FindAll(mail => record is null || record.IsLate(mail));
        var result = await live.ByImapAsync(
            async session =>
            {
                var adder = new MailAdder(live, session, mailbox, createsFolders: true)
                {
                    Present = usersMail.Count - lacking.Count,
                    Spare = Matching.FindUnpaired(present, old.Mail).CountBy(mail => mail.Digest).ToDictionary(),
                };
                await adder.CopyAsync(source, wanted, stop);
                foreach (var script in scripts.Where(script => record is null || (record.IsListed && !record.WasCopied(script))))
                {
                    await adder.AddAsync(script, stop);
                }

                return adder.Result;
            },
            stop);
        if (wanted.Count < lacking.Count)
        {
            await notes.WriteLineAsync(
                $"{source.Node.Id} has {lacking.Count - wanted.Count} older messages that the live mailbox has lost or deleted. To add them, give --all.");
        }

        if (result.Problems.Count > 0)
        {
            return result;
        }

        // If the routes lead to an old copy, the source must stay as it is, or no store would serve the user.
        var isWhole = record is null && old.Mail.Count > 0;
        if (isWhole && await live.ReadAsync(stop, withMessages: false) is { Mark: null, Inbox: { } inbox })
        {
            await requireRoute(stop);
            await MergedCopy.MarkAsync(old, live, new(inbox.UidValidity, inbox.UidNext), scripts, context, notes, stop);
        }
        else
        {
            await old.SettleAsync(old.Mail, context.Time, stop);
        }

        return result;
    }

    private Task RequireNobodysAsync(Account former, CancellationToken stop)
    {
        if (former.Kind != StoreKind.Dovecot)
        {
            return FormerNames.RequireNoLoginAsync(context, former.Name, stop);
        }

        const string Advice = "Nothing was merged. That store must have a mailbox of its own under the old name: docs/locate.md#a-renamed-user.";
        return new Namesakes(context, former, access.DoveadmOf(context, former.Node)) { Advice = Advice }.RequireNoneAsync(stop);
    }
}
