namespace MailProxy.Moves.ForeignStores.Locating;

/// <summary>Asks a store that is no reference store what it has of users: by doveadm if it can, and otherwise by a login if it may.</summary>
internal sealed class ForeignLooks(ForeignStoreAccess access, MoveContext context, StoreNode store)
{
    private const int UsersAtOnce = 50;
    private const int RequestsAtOnce = 4;

    public async Task<IReadOnlyList<StoreMail>> LookAsync(IReadOnlyList<Look> looks, CancellationToken stop)
    {
        var answers = new StoreMail[looks.Count];

        // On shared storage, only the user's own server may open the mail.
        var batches = looks.Index().GroupBy(one => ServerOf(one.Item).Key).SelectMany(server => server.Chunk(UsersAtOnce));
        await Parallel.ForEachAsync(batches, new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce, CancellationToken = stop }, async (batch, cancel) =>
        {
            foreach (var (one, answer) in batch.Zip(await TryLookAsync([.. batch.Select(one => one.Item)], cancel)))
            {
                answers[one.Index] = answer;
            }
        });
        return answers;
    }

    private StoreNode ServerOf(Look look) => context.ServerOf(store.Id, look.User, look.Server);

    private StoreMail CannotAsk(string why) => new(store.Id) { Doubt = why, CannotBeAsked = true };

    private async Task<List<StoreMail>> TryLookAsync(List<Look> looks, CancellationToken stop)
    {
        var server = ServerOf(looks[0]);
        Doveadm? doveadm;
        try
        {
            doveadm = access.TryDoveadm(context, server);
        }
        catch (MoveException exception)
        {
            return looks.ConvertAll(_ => CannotAsk(exception.Message));
        }

        var askable = looks.FindAll(look => doveadm is not null && !ForeignStoreAccess.HasWildcard(look.Login));
        var sums = askable.Count == 0 ? [] : await new DovecotLooks(doveadm!, store.Id).LookAsync(askable, stop);
        List<StoreMail> answers = [];
        foreach (var look in looks)
        {
            var index = askable.IndexOf(look);
            answers.Add(index < 0 ? await LogInAsync(server, look, stop) : await RefineAsync(server, look, sums[index], stop));
        }

        return answers;
    }

    private async Task<StoreMail> LogInAsync(StoreNode server, Look look, CancellationToken stop)
    {
        if (look.MayLogIn)
        {
            return await AskByImapAsync(server, look, stop);
        }

        if (StoreKinds.Of(server) == StoreKind.Dovecot && ForeignStoreAccess.HasWildcard(look.Login))
        {
            return CannotAsk($"{store.Id} was not asked, because doveadm takes * and ? for wildcards.");
        }

        var needs = StoreKinds.Of(server) == StoreKind.Dovecot
            ? "Ask at an operations node that has Admin:DoveadmPasswordFile"
            : "For a Dovecot, register doveadm's port";
        return CannotAsk($"{store.Id} was not asked, because a login may create a mailbox there. {needs}, or run 'mailproxy locate' with --log-in.");
    }

    // Only IMAP shows which mail of an old copy is late, and which a purge has left in a folder that an ACL hides.
    private async Task<StoreMail> RefineAsync(StoreNode server, Look look, StoreMail sums, CancellationToken stop)
    {
        var isOld = sums.Old is { Messages: > 0 } || sums.HasRecord;
        if (!isOld && (look.IsRough || !sums.HasLiveMail))
        {
            return sums;
        }

        var exact = await AskByImapAsync(server, look, stop);
        return exact.Doubt is null || isOld ? exact : sums;
    }

    private async Task<StoreMail> AskByImapAsync(StoreNode server, Look look, CancellationToken stop)
    {
        try
        {
            return await ImapLook.LookAsync(access.AccountOf(context, server, look.Login), stop);
        }
        catch (MoveException exception)
        {
            return new(store.Id) { Doubt = exception.Message };
        }
    }
}
