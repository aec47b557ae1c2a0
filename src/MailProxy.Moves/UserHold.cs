using MailProxy.Directory;

namespace MailProxy.Moves;

/// <summary>
/// Runs <c>mailproxy user hold</c> and <c>mailproxy user release</c>. While a user is on hold, new logins of
/// the user wait, and the proxies ask senders to send the user's mail later.
/// </summary>
internal sealed class UserHold(MoveContext context)
{
    /// <returns>The user's name, and the store on which the user stays.</returns>
    /// <exception cref="MoveException">The user cannot be put on hold. The exception's message tells the operator why.</exception>
    public async Task<(string User, string Store)> HoldAsync(string name, CancellationToken stop) =>
        await ChangeAsync(await FindAsync(name, stop), Hold, stop);

    /// <returns>The user's name, and the store on which the user is.</returns>
    /// <exception cref="MoveException">The user is not on hold, or is being moved.</exception>
    public async Task<(string User, string Store)> ReleaseAsync(string name, CancellationToken stop)
    {
        var user = await FindAsync(name, stop);

        // Until its last step, a move's pin names the old store. Without a record, no command can take that step.
        var move = (await context.Moves.PinAsync(user.Name, stop))?.Move;
        var lostMove = move is not null && await context.Moves.FindAsync(move, stop) is null ? move : null;
        return await ChangeAsync(user, (_, pin) => Release(user, WithoutMove(pin, lostMove)), stop);
    }

    private static Pin? WithoutMove(Pin? pin, string? move) => move is not null && pin?.Move == move ? pin with { Move = null, Moving = null } : pin;

    private async Task<DirectoryUser> FindAsync(string name, CancellationToken stop)
    {
        await context.StartAsync(stop);
        return await context.FindUserAsync(name, stop);
    }

    private async Task<(string User, string Store)> ChangeAsync(
        DirectoryUser user, Func<DirectoryUser, Pin?, (Pin? Next, string Store)> change, CancellationToken stop)
    {
        var store = "";
        await context.Routes.Pins.ChangeAsync(
            user.Name,
            pin =>
            {
                (var next, store) = change(user, pin);
                return next;
            },
            stop);
        return (user.Name, store);
    }

    private (Pin? Next, string Store) Hold(DirectoryUser user, Pin? pin)
    {
        if (pin?.Move is not null || pin?.Moving is not null)
        {
            throw new MoveException($"{user.Name} is being moved. To see how far the move is: mailproxy user move {ShellWord.Of(user.Name)} --status");
        }

        var store = pin?.Store ?? context.Router.Route(user.Name, user.Home) switch
        {
            { StoreId: { } current } => current,
            var route => throw new MoveException($"{user.Name} has no store, so no login succeeds anyway: {route.Detail}."),
        };
        return ((pin ?? new Pin(store)) with { State = PinState.Held }, store);
    }

    private (Pin? Next, string Store) Release(DirectoryUser user, Pin? pin)
    {
        if (pin is not { State: PinState.Held })
        {
            throw new MoveException($"{user.Name} is not on hold.");
        }

        if (pin.Move is not null)
        {
            throw new MoveException(
                $"{user.Name} is on hold because of a move. Finish it with 'mailproxy user move {ShellWord.Of(user.Name)} --resume', or undo it with --abort.");
        }

        // Find the store that the user would get without the pin (per-user route). If the pin names that same store and no server, the pin can be deleted.
        var next = context.Router.Explain(user.Name, user.Home).FirstOrDefault(look => look.Rule != RouteReason.Pin && look.Store is not null);
        return (next?.Store == pin.Store && pin.Server is null ? null : pin with { State = PinState.Active }, pin.Store);
    }
}
