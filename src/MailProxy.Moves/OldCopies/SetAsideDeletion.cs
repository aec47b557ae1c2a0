namespace MailProxy.Moves.OldCopies;

/// <summary>Decides whether a set-aside file may go, and deletes it: for <c>set-aside delete</c> and for the schedule.</summary>
/// <param name="force">True to delete doubtful files too.</param>
internal sealed class SetAsideDeletion(MoveContext context, LockedMail lockedMail, bool force, bool isDryRun)
{
    /// <summary>Returns why the file stays, or null if it is deleted, or would be in a dry run.</summary>
    public async Task<KeptFile?> TryAsync(FoundFile found, CancellationToken stop)
    {
        var file = found.File;
        if (found.IsElsewhere)
        {
            return new(file, KeptReasons.Elsewhere, $"It is out of reach. Run this command on {file.Machine}.");
        }

        try
        {
            // A purge or a move that has saved this file may be deleting its originals right now.
            var mayBeInUse = file.Cause == SetAsideCauses.Unverified;
            if (mayBeInUse && await FindUseAsync(file, stop) is { } inUse)
            {
                return inUse;
            }

            if (file.IsDoubtful && !force)
            {
                return new(file, KeptReasons.Doubtful, $"It may have the last copy of mail that {file.User} misses ({file.Cause}).");
            }

            if (isDryRun)
            {
                return null;
            }

            // No purge or move begins under the lock, but a move may have begun before it.
            await using var lease = mayBeInUse ? await LockAsync(file.User, stop) : null;
            if (mayBeInUse && await FindMoveAsync(file, stop) is { } moving)
            {
                return moving;
            }

            await DeleteAsync(found, stop);
            return null;
        }
        catch (Exception exception) when (exception is MoveException or IOException or UnauthorizedAccessException)
        {
            return new(file, KeptReasons.Failed, exception.Message);
        }
    }

    private async Task<KeptFile?> FindUseAsync(SetAsideFile file, CancellationToken stop)
    {
        var isLocked = await lockedMail.ReadAsync(stop);
        if (!isLocked(file.User))
        {
            return await FindMoveAsync(file, stop);
        }

        return new(
            file, KeptReasons.InUse,
            $"A command works on the mail of {file.User}, or died less than 30 s ago. Repeat this one when it has ended.");
    }

    private async Task<KeptFile?> FindMoveAsync(SetAsideFile file, CancellationToken stop)
    {
        var move = (await context.Moves.ListAsync(stop)).FirstOrDefault(listing => listing.Move.User == file.User);
        return move is null ? null : new(file, KeptReasons.InUse, MoveLedger.AlreadyMoving(move).Message);
    }

    private Task<ConsulLease> LockAsync(string user, CancellationToken stop) =>
        context.Moves.Locks.TakeAsync(user, context.Operator, TextWriter.Null, stop);

    private async Task DeleteAsync(FoundFile found, CancellationToken stop)
    {
        if (found.Keeper is { } keeper)
        {
            await context.Clients.AskAsync(keeper.Store, client => client.DeleteSetAsideAsync(found.File.Name, stop));
        }
        else if (found.File.IsDoubtful)
        {
            await context.SetAside.DeleteAsync(found.File);
        }
        else
        {
            // Such a file has no hint, and a proxy that runs the schedule may not write where hints are.
            new SetAsideFolder(context.Deleting.SetAsideFolder, floor: 0, context.Time).Delete(found.File);
        }
    }
}

/// <summary>A set-aside file that was selected, and not deleted.</summary>
/// <param name="Reason">One of <see cref="KeptReasons"/>.</param>
/// <param name="Text">The same for people, with what to do.</param>
public sealed record KeptFile(SetAsideFile File, string Reason, string Text);

/// <summary>The values of <see cref="KeptFile.Reason"/>.</summary>
public static class KeptReasons
{
    public const string Elsewhere = "elsewhere";
    public const string Doubtful = "doubtful";
    public const string InUse = "in-use";
    public const string Failed = "failed";
}
