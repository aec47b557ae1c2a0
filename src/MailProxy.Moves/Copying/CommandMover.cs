namespace MailProxy.Moves.Copying;

/// <summary>
/// Runs the operator's command (<c>--via</c>) to move a user's mail. This is for stores that have no move API. The command runs once, while the user's logins
/// wait. Exit code 0 means that all mail is at the new store. When an interrupted move is resumed, the command runs again. An object serves one run of one
/// move.
/// </summary>
internal sealed class CommandMover(string command, MoveContext context, MoveLosses losses, TextWriter output) : NoMover
{
    // The HTTP port of other stores leads to an application, which may never answer.
    private static readonly TimeSpan ApiLimit = TimeSpan.FromSeconds(10);

    private bool _isChecked;

    public override async Task CheckAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var user = await context.FindUserAsync(move.User, cancellationToken);
        var name = user.Login?.Name ?? user.Name;
        var check = new TargetCheck(
            move, cancel => context.Copying.LogInAsync(Source(move), name, cancel), cancel => context.Copying.LogInAsync(Target(move), name, cancel));
        if (!await IsUnknownToTargetAsync(move.To, name, cancellationToken) && await check.RunAsync(cancellationToken) is { } warning)
        {
            const string Remedy = "Give the store an account of its own: docs/stores.md#a-stores-own-ca-and-account";
            losses.RequireAccepted(MoveCauses.MailAtTarget, $"{warning.TrimEnd('.')}. {Remedy}");
            await output.WriteLineAsync($"Warning: {warning}");
        }

        _isChecked = true;
    }

    public override async Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken)
    {
        if (!isLast)
        {
            return;
        }

        // A resumed move checks again. Its record may come from a snapshot of Consul, and the new store may have served the user since.
        if (!_isChecked)
        {
            await CheckAsync(move, cancellationToken);
        }

        Dictionary<string, string> variables = new()
        {
            ["MAILPROXY_USER"] = move.User,
            ["MAILPROXY_FROM"] = move.From,
            ["MAILPROXY_TO"] = move.To,
            ["MAILPROXY_MOVE"] = move.Id,
            ["MAILPROXY_FROM_ADDRESS"] = Source(move).Address,
            ["MAILPROXY_TO_ADDRESS"] = Target(move).Address,
            ["MAILPROXY_CONFIG"] = context.Copying.ConfigFile,
        };
        await new GuardedCopy(context.Copying.Program, output, context.Time).RunAsync(command, move, variables, cancellationToken);
    }

    // A reference store is asked by its API first. A login would create the user's mailbox there, and the store would then refuse a move without --via.
    private async Task<bool> IsUnknownToTargetAsync(string store, string name, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(ApiLimit, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return context.NodeOf(store) is { } node
                && await context.Clients.AskAsync(node, client => client.GetAsync(name, either.Token)) is { HasMail: false } state && state.Store == store;
        }
        catch (Exception exception) when (exception is MoveException or JsonException or InvalidOperationException or OperationCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private StoreNode Source(MoveRecord move) => context.ServerOf(move.From, move.User, move.FromServer);

    private StoreNode Target(MoveRecord move) => context.ServerOf(move.To, move.User, pinned: null);
}

/// <summary>What a move with a copy command needs from the program around it.</summary>
/// <param name="Program">The words that start this program.</param>
/// <param name="ConfigFile">The full path of the configuration that the move uses.</param>
/// <param name="LogInAsync">Logs in at a store as the user with this name. Throws <see cref="MoveException"/> with the reason if that fails.</param>
internal sealed record CopyTools(IReadOnlyList<string> Program, string ConfigFile, Func<StoreNode, string, CancellationToken, Task<ImapMailReader>> LogInAsync);
