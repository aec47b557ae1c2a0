using MailProxy.Moves.ForeignStores.Targets;

namespace MailProxy.Moves.ForeignStores;

/// <summary>The part of <c>RecordCheck</c> for stores that keep no state of moves: their marks and their mail are compared with the record.</summary>
internal sealed class ForeignRecordCheck(MoveContext context, MoveRecord move, Account source, Account target, ICopyTarget copy)
{
    /// <summary>Returns the first contradiction as a sentence without a full stop, or null.</summary>
    public async Task<string?> FindDoubtAsync(CancellationToken stop) => await AskAsync(AtSourceAsync, stop) ?? await AskAsync(AtTargetAsync, stop);

    private async Task<string?> AskAsync(Func<CancellationToken, Task<string?>> ask, CancellationToken stop)
    {
        try
        {
            return await ask(stop);
        }
        catch (MoveException) when (move.Undo)
        {
            // A store that is down must not keep the user on hold. The gates guard what the undoing deletes.
            return null;
        }
    }

    private async Task<string?> AtSourceAsync(CancellationToken stop)
    {
        // The last step must also end if the old store has been switched off.
        if (move.Step == MoveStep.Finishing || move.FromKind == StoreKind.Reference)
        {
            return null;
        }

        return await IsGivenAwayAsync(stop) ? $"{move.From} has only an old copy" : null;
    }

    // A purge leaves the mark without its record.
    private async Task<bool> IsGivenAwayAsync(CancellationToken stop)
    {
        if ((await source.ReadAsync(stop, withMessages: false)).Mark is null)
        {
            return false;
        }

        var old = await OldCopy.ReadAsync(source, stop);
        return old.Record?.Move == move.Id || old.Since > move.Started || (old.Since is null && old.Mail.Count == 0);
    }

    private async Task<string?> AtTargetAsync(CancellationToken stop)
    {
        if (move.Undo || move.ToKind == StoreKind.Reference)
        {
            return null;
        }

        if (await IsCopyingOverAsync(stop))
        {
            return await AtFinishedCopyAsync(stop);
        }

        // A reference store that holds the user refuses IMAP. The next pass compares the mail.
        return move is { FromKind: StoreKind.Reference, Step: >= MoveStep.Freezing } ? null : await copy.FindObstacleAsync(move, stop);
    }

    private async Task<bool> IsCopyingOverAsync(CancellationToken stop) => move.Step >= MoveStep.Activating
        || (move.FromKind == StoreKind.Reference && (await SourceStateAsync(stop)).Serving == UserServing.Fenced);

    private async Task<string?> AtFinishedCopyAsync(CancellationToken stop)
    {
        var mailbox = await target.ReadAsync(stop, withMessages: false);
        if (mailbox.Mark is not null)
        {
            return $"{move.To} has only an old copy";
        }

        var marks = Watermarks.Parse(await context.Moves.ReadLastPassAsync(move.Id, stop) ?? "");
        return !marks.IsContinuedBy(mailbox.Inbox) ? $"{move.To} does not have the mailbox that was copied" : null;
    }

    private Task<UserMoveState> SourceStateAsync(CancellationToken stop) =>
        context.Clients.AskAsync(source.Node, client => client.GetAsync(move.User, stop));
}
