namespace MailProxy.Moves.Locating;

/// <summary>Runs <c>mailproxy user serve</c>: lets a store serve what it has of a user, and pins the user there.</summary>
internal sealed class UserServe(MoveContext context, CommandReport report)
{
    /// <param name="despiteSilence">True to go on although another store did not answer.</param>
    /// <returns>True if all that was asked for is done.</returns>
    public async Task<bool> RunAsync(string name, string store, bool despiteSilence, CancellationToken stop)
    {
        await context.StartAsync(stop);
        var user = (await context.FindUserAsync(name, stop)).Name;
        context.RequireStore(store);
        await using var lease = await context.Moves.Locks.TakeAsync(user, context.Operator, report.CopierOutput, stop);
        var locator = new Locator(context, LocateLogins.AtOwnStore);
        var before = await locator.SightAsync(user, stop);
        var chosen = RequireNoBetterStore(before, store, despiteSilence);

        await new StrayBackups(context, report.CopierOutput).RequireNoneAsync(user, store, StrayBackups.ShortTimeout, own: null, stop);
        Task RequireLockAsync(CancellationToken cancel) => context.Moves.Locks.RequireAsync(user, lease, cancel);
        await context.CopiesAt(context.ServerOf(store, user, null)).ServeAsync(user, chosen, RequireLockAsync, report, stop);
        if (before.Route != store)
        {
            // A hold by an operator stays.
            await context.Routes.Pins.ChangeAsync(user, pin => new(store, pin is { Move: null } ? pin.State : PinState.Active), stop);
        }

        var after = await locator.LocateAsync(user, before.Stores, pins: false, stop);
        string[] lines =
        [
            $"{store} serves {user}, and the route leads there.",
            .. after.HasFault ? after.Commands.Prepend(after.Sentence) : [],
            .. after.Notes ?? [],
        ];
        report.Tell(string.Join("\n  ", lines), after with { Pinned = before.Route == store ? null : store });
        return true;
    }

    // Serving an old or empty copy beside the live mailbox would hide the user's mail.
    private static StoreMail RequireNoBetterStore(Sighting found, string store, bool despiteSilence)
    {
        if (found.Move is not null)
        {
            throw MoveLedger.AlreadyMoving(found.Move);
        }

        var chosen = found.Stores.FirstOrDefault(one => one.Store == store) ?? new(store);
        if (chosen is { Doubt: not null, CannotBeAsked: false })
        {
            throw new MoveException($"{chosen.Doubt.TrimEnd('.')}. Nothing was changed.");
        }

        var others = found.Stores.Where(one => one != chosen).ToList();
        var better = others.Find(one => one.HasLiveMail) ?? (chosen.HasMail ? null : others.Find(one => one.HasMail));
        if (!chosen.HasLiveMail && better is not null)
        {
            throw new MoveException(
                $"{store} has no live mail of {found.User}, and {better.Store} has mail. Nothing was changed. "
                + $"See: mailproxy locate {ShellWord.Of(found.User)}");
        }

        if (!despiteSilence && found.Stores.FirstOrDefault(one => one.Doubt is not null) is { } silent)
        {
            throw new MoveException(
                $"{silent.Doubt!.TrimEnd('.')}. That store may have newer mail, so nothing was changed. To go on all the same, add --anyway.");
        }

        return chosen;
    }
}
