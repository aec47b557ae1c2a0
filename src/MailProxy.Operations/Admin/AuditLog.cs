using MailProxy.Operations.Audit;

namespace MailProxy.Operations.Admin;

/// <summary>Logs each command that changes something: who ran it, and the state before and after.</summary>
internal sealed class AuditLog(IRouter router, IDirectoryProvider directory, AuditTrail trail, ILogger logger)
{
    // How long to wait until this node sees the new state after a command. Changes normally arrive from Consul within a second.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the state that a command is about to change, or null if this node does not know it.</summary>
    public async Task<string?> LookAsync(Operation operation, Request request)
    {
        var subject = operation.Parameters is [{ Rules: ArgumentAttribute } first, ..] ? first.ValueIn(request) as string : null;
        return (operation.Command.Split(' ')[0], subject) switch
        {
            _ when request is Operations.Locks.LockRequest or Operations.OldCopies.OldCopyRequest => null,
            ("user", { } user) => await StoreOfAsync(user),
            ("stores", { } store) => router.Stores.FirstOrDefault(known => known.Id == store)?.State.ToString().ToLowerInvariant(),
            _ => null,
        };
    }

    /// <summary>Notes the start of a job, which may outlive this node.</summary>
    public Task BeginAsync(Operation operation, Request request, ApiCaller caller) =>
        trail.AddAsync(caller.Name, caller.Address, operation.WordsOf(request), AuditResult.Begun);

    public async Task WriteAsync(Operation operation, Request request, ApiCaller caller, string? before, int exit, string result)
    {
        var after = await LookAsync(operation, request);
        for (var waited = TimeSpan.Zero; exit == 0 && before is not null && after == before && waited < Patience; waited += Pause)
        {
            await Task.Delay(Pause);
            after = await LookAsync(operation, request);
        }

        logger.LogInformation(
            "Audit: {Operator} at {Client} ran '{Command}': before {Before}, after {After}, exit code {ExitCode}",
            caller.Name, caller.Address, $"{operation.WordsOf(request)} --json", before ?? "-", after ?? "-", exit);

        // Each proxy that was searched has a line of its own.
        if (operation.Effect != Effect.ShowsMail)
        {
            await trail.AddAsync(caller.Name, caller.Address, operation.WordsOf(request), result + (before == after ? "" : $", from {before} to {after}"));
        }
    }

    private async Task<string?> StoreOfAsync(string user)
    {
        var found = await directory.LookUpAfreshAsync(user, CancellationToken.None);
        return found.Users is [var known, ..] ? router.Route(known.Name, known.Home).StoreId : null;
    }
}

/// <summary>A client of the admin API or of the web console. <see cref="OperationCall"/> explains the writers.</summary>
/// <param name="Name">For the audit line, and for the locks and records of moves.</param>
internal sealed record ApiCaller(string Name, IPAddress? Address, Action<Answer> Report, TextWriter Notes)
{
    public required AdminRole Role { get; init; }

    public TimeZoneInfo Zone { get; init; } = TimeZoneInfo.Local;

    public TextWriter? Remarks { get; init; }

    /// <summary>Sends an event by its name and its JSON. Null unless the client follows its job to other nodes.</summary>
    public Action<string, string>? SendEvent { get; init; }

    /// <summary>The line with the password for <c>user test</c>.</summary>
    public string Input { get; init; } = "";
}
