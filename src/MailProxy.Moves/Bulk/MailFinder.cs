namespace MailProxy.Moves.Bulk;

/// <summary>Asks a store whether it has live mail of users about whom the lists leave a doubt.</summary>
internal sealed class MailFinder(MoveContext context)
{
    private const int BatchUsers = 1_000;

    private readonly HashSet<(string Store, string User)> _without = [];
    private readonly HashSet<(string Store, string User)> _late = [];

    /// <summary>True if the store's last answer was an old copy with mail that has not been brought over.</summary>
    public bool HasLateMail(Resident user) => _late.Contains((user.Store, user.User));

    /// <summary>Returns the users of whom the store has live mail, and those for whom it gave no answer.</summary>
    /// <param name="remembers">True if a user without mail is not asked about again, because a list or the routes rule new mail out.</param>
    /// <param name="mayLogIn">True to ask a store without doveadm by a login, which may create an empty mailbox.</param>
    public async Task<List<FoundMail>> FindAsync(
        StoreNode store, IEnumerable<Resident> users, bool remembers, CancellationToken stop, bool mayLogIn = false)
    {
        var asked = users.Where(user => !remembers || !_without.Contains((store.Id, user.User))).ToList();
        var found = new List<FoundMail>();
        var progress = new ListingProgress(context, asked.Count, $"are looked for at {store.Id}");
        List<StoreMail> answers = [];
        foreach (var batch in asked.Select(user => user.User).Chunk(BatchUsers))
        {
            List<Look> looks = [];
            foreach (var user in batch)
            {
                looks.Add(new(user, (await context.RereadAsync(user, stop))?.Login?.Name ?? user) { MayLogIn = mayLogIn });
            }

            answers.AddRange(await context.CopiesAt(store).LookAsync(looks, stop));
            progress.Add(batch.Length);
        }

        foreach (var (user, mail) in asked.Zip(answers))
        {
            _late.Remove((store.Id, user.User));

            // A name without a domain that the directory lacks is an account of the system. Dovecot lists these, and fails to open their homes.
            var isAccount = !user.IsKnown && !user.User.Contains('@', StringComparison.Ordinal);
            if (mail.HasLiveMail || (mail.Doubt is not null && !isAccount))
            {
                found.Add(new(user, mail.HasLiveMail ? null : mail.Doubt));
            }
            else if (mail.Late > 0 || mail.MayHaveLateMail)
            {
                _late.Add((store.Id, user.User));
            }
            else if (remembers)
            {
                _without.Add((store.Id, user.User));
            }
        }

        return found;
    }
}

/// <param name="Doubt">Null if the store has live mail of the user. Otherwise why that is not known.</param>
internal sealed record FoundMail(Resident Resident, string? Doubt);
