namespace MailProxy.Moves.OldCopies;

/// <summary>Runs <c>mailproxy user erase</c>. Each store's gate sets all of the mail aside before it is deleted.</summary>
internal sealed class UserErase(MoveContext context, CommandReport report)
{
    private readonly List<ErasedCopy> _erased = [];
    private readonly List<string> _problems = [];

    /// <returns>True if all that was asked for is done.</returns>
    public async Task<bool> RunAsync(string name, CancellationToken stop)
    {
        await context.StartAsync(stop);

        // An address is not resolved: a closed account's name may be an alias of somebody else by now.
        var user = PinLedger.Canonical(name);
        FormerNames.RequirePlain(user);
        await RequireClosedAsync(user, stop);
        await using var lease = await context.Moves.Locks.TakeAsync(user, context.Operator, report.CopierOutput, stop);
        var found = await new Locator(context, LocateLogins.Nowhere).SightAsync(user, stop);
        if (found.Move is not null)
        {
            throw MoveLedger.AlreadyMoving(found.Move);
        }

        foreach (var store in found.Stores.Where(store => !store.HasNothing || found.BlindSpots.Unmerged.ContainsKey(store.Store)))
        {
            await TryEraseAsync(user, store, cancel => context.Moves.Locks.RequireAsync(user, lease, cancel), stop);
        }

        foreach (var note in found.BlindSpots.LeftOutNotes)
        {
            await report.CopierOutput.WriteLineAsync(note);
        }

        var end = new EraseEnd(_problems.Count == 0, user, _erased, _problems);
        string[] lines =
        [
            _erased.Count == 0 ? $"No mail of {user} was erased." : $"The mail of {user} was set aside, and then deleted:",
            .. _erased.Select(copy => $"  at {copy.Store}: {copy.Messages} messages"),
            .. _problems.Select(problem => $"  not done: {problem}"),
        ];
        report.Tell(string.Join('\n', lines), end);
        return end.Done;
    }

    private async Task RequireClosedAsync(string user, CancellationToken stop)
    {
        if (await context.RereadAsync(user, stop) is null)
        {
            await FormerNames.RequireNoNamesakeAsync(context, user, stop);
            if ((await context.LookUpAsync(user, stop)).Users is [var owner, ..])
            {
                await report.CopierOutput.WriteLineAsync($"{user} is no user's name, but an address of {owner.Name}, whose mail stays.");
            }

            return;
        }

        var isClosed = await context.Routes.IsLockedAsync(user, stop) || await context.IsDisabledAsync(user, stop);
        if (!isClosed)
        {
            throw new MoveException(
                $"{user} can still log in, so nothing was erased. Disable the account in the directory, or run: mailproxy user lock {ShellWord.Of(user)}");
        }
    }

    private async Task TryEraseAsync(string user, StoreMail found, LockCheck requireLock, CancellationToken stop)
    {
        if (found.Doubt is not null)
        {
            _problems.Add(found.Doubt);
            return;
        }

        try
        {
            await UnmergedServers.RequireNoneAsync(context, found.Store, stop);
            var store = context.ServerOf(found.Store, user, (await context.Moves.PinAsync(user, stop))?.Server);
            var result = await context.CopiesAt(store).EraseAsync(user, requireLock, report.CopierOutput, stop);
            if (result.SetAside > 0)
            {
                _erased.Add(new(store.Id, result.Messages));
            }

            _problems.AddRange(result.Left.Select(left => $"{store.Id}: {left}."));
        }
        catch (MoveException exception)
        {
            _problems.Add(exception.Message);
        }
    }
}

/// <param name="Problems">A sentence for each store or folder that may still have mail of the user.</param>
public sealed record EraseEnd(bool Done, string User, IReadOnlyList<ErasedCopy> Erased, IReadOnlyList<string> Problems) : MoveLine
{
    /// <summary>The files that have the mail now, or null if there are none.</summary>
    public IReadOnlyList<SetAsideFile>? SetAsideFiles { get; init; }
}

public sealed record ErasedCopy(string Store, long Messages);
