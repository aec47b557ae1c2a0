namespace MailProxy.Moves.OldCopies;

/// <summary>Runs <c>user merge</c> and <c>set-aside restore</c>, which add what the live mailbox lacks. Each returns true if it is done.</summary>
/// <param name="typedOldName">The name under which a renamed user had the mail, or null.</param>
internal sealed class UserMerge(MoveContext context, string? typedOldName, CommandReport report)
{
    private readonly List<MergeResult> _results = [];
    private readonly List<string> _restored = [];
    private readonly List<string> _problems = [];
    private string? _oldName;

    public Task<bool> MergeAsync(string name, string from, bool all, CancellationToken stop) =>
        RunAsync(name, live => MergeAsync(live, from, all, stop), stop);

    /// <param name="named">The name or path of one file, or null for all files of the user.</param>
    /// <param name="mayReadAnyFile">False if only listed files may be read, as for a client of the admin API.</param>
    public Task<bool> RestoreAsync(string name, string? named, bool mayReadAnyFile, CancellationToken stop) =>
        RunAsync(name, live => RestoreAsync(live, name, named, mayReadAnyFile, stop), stop);

    private static string PlaceOf(SetAsideFile file) => PrintableText.Of($"{file.Machine}:{file.Path}", int.MaxValue);

    private static FoundFile Choose(SetAsideSearch search, string user, string named, bool mayReadAnyFile)
    {
        var listed = search.Files.FirstOrDefault(found => named == found.File.Name || named == found.File.Path || named == PlaceOf(found.File));
        if (listed is { IsElsewhere: false })
        {
            return listed;
        }

        if (mayReadAnyFile && File.Exists(named))
        {
            var path = Path.GetFullPath(named);
            var file = new SetAsideFile(user, "", default, null) { Name = Path.GetFileName(path), Machine = Environment.MachineName, Path = path };
            return new(file, null, IsElsewhere: false);
        }

        return listed ?? throw new MoveException(string.Join(
            '\n', [$"There is no set-aside file '{PrintableText.Of(named)}'. To list all: mailproxy set-aside", .. search.NotAsked]));
    }

    private async Task<bool> RunAsync(string name, Func<LiveMailbox, Task> add, CancellationToken stop)
    {
        await context.StartAsync(stop);
        var user = (await context.FindUserAsync(name, stop)).Name;
        _oldName = typedOldName is null ? null : await FormerNames.RequireUnusedAsync(context, typedOldName, stop);
        await using var lease = await TakeLockAsync(user, stop);
        await using var oldLease = _oldName is null ? null : await TakeLockAsync(_oldName, stop);
        var live = await LiveMailbox.FindAsync(context, user, null, stop);
        await add(live);

        var end = new MergeEnd(
            _problems.Count == 0, user, live.Store.Id, _results.Sum(one => one.Added), _results.Sum(one => one.Present), _restored, _problems);
        string[] lines =
        [
            $"{end.Added} messages and scripts were added for {user} at {end.Store}; {end.Present} were there already.",
            .. _results.SelectMany(result => result.Notes).Distinct().Select(note => $"  note: {note}"),
            .. _restored.Select(place => $"  restored, and kept: {place}"),
            .. _problems.Select(problem => $"  not done: {problem}"),
        ];
        report.Tell(string.Join('\n', lines), end);
        return end.Done;
    }

    private Task<ConsulLease> TakeLockAsync(string user, CancellationToken stop) =>
        context.Moves.Locks.TakeAsync(user, context.Operator, report.CopierOutput, stop);

    private async Task MergeAsync(LiveMailbox live, string from, bool all, CancellationToken stop)
    {
        if (_oldName is not null && (await context.Moves.ListAsync(stop)).FirstOrDefault(one => one.Move.User == _oldName) is { } move)
        {
            throw MoveLedger.AlreadyMoving(move);
        }

        var copies = live.ForMerge(context, from, _oldName);
        Task RequireRouteAsync(CancellationToken cancel) => live.RequireRouteAsync(context, cancel);
        var result = await context.CopiesAt(copies.Old).MergeAsync(copies, all, RequireRouteAsync, report.CopierOutput, stop);
        if (result is null)
        {
            await report.CopierOutput.WriteLineAsync(
                $"{copies.Old.Id} has taken no mail for {_oldName ?? live.User} since the move. "
                + "To add what the live mailbox has lost or deleted since, give --all.");
            return;
        }

        _results.Add(result);
        _problems.AddRange(result.Problems);
        if (_oldName is not null && result is { Added: 0, Present: 0, Problems.Count: 0 })
        {
            report.Say($"{from} has nothing to add under the name {_oldName}. See: mailproxy locate {ShellWord.Of(_oldName)}");
        }
    }

    private async Task RestoreAsync(LiveMailbox live, string typed, string? named, bool mayReadAnyFile, CancellationToken stop)
    {
        var search = await SetAsideSearch.RunAsync(context, context.Router.Stores, stop);
        var owner = _oldName ?? live.User;
        var files = named is null ? search.Of(owner) : [Choose(search, owner, named, mayReadAnyFile)];
        if (named is null && _oldName is null && search.Of(typed).Except(files).Any())
        {
            _problems.Add(
                $"{typed} is an address of {live.User}, and has files of its own. If this is the user's old name, "
                + $"run: mailproxy set-aside restore {ShellWord.Of(live.User)} --old-name {ShellWord.Of(typed)}");
        }

        if (named is null)
        {
            _problems.AddRange(search.NotAsked);
        }

        foreach (var found in files.Where(found => found.IsElsewhere))
        {
            _problems.Add($"{PlaceOf(found.File)} is out of reach. Run this command there, or copy the file here and give --file PATH.");
        }

        var readable = files.Where(found => !found.IsElsewhere).ToList();
        if (readable.Count == 0)
        {
            report.Say($"No set-aside file of {owner} was found here or at the stores.");
            return;
        }

        var mail = readable.ConvertAll(found => found.ReadAsync(stop));
        _results.AddRange(await context.Foreign.RestoreAsync(context, live.User, owner, live.Store, mail, stop));

        // Mail that went to a store which the user has left meanwhile is not restored.
        await live.RequireRouteAsync(context, stop);
        foreach (var (found, result) in readable.Zip(_results))
        {
            await NoteAsync(owner, found, result, stop);
        }
    }

    private async Task NoteAsync(string user, FoundFile found, MergeResult result, CancellationToken stop)
    {
        var place = PlaceOf(found.File);
        if (result.Problems.Count > 0)
        {
            _problems.AddRange(result.Problems.Select(problem => $"{place}: {problem}"));
            return;
        }

        if (result is { Added: 0, Present: 0 })
        {
            _problems.Add($"{place} has no mail of {user}.");
            return;
        }

        _restored.Add(place);
        try
        {
            if (found.Keeper is { } store)
            {
                await store.NoteRestoredAsync(found.File.Name, stop);
            }

            await context.SetAside.NoteRestoredAsync(found.File.Name, stop);
        }
        catch (Exception exception) when (exception is MoveException or IOException or UnauthorizedAccessException)
        {
            await report.CopierOutput.WriteLineAsync($"Warning: {place} was not noted as restored: {exception.Message}");
        }
    }
}

/// <summary>The result of a merge or a restore, in messages and scripts.</summary>
/// <param name="Store">Where the user lives.</param>
/// <param name="Restored">The set-aside files whose mail is all there now, as MACHINE:PATH.</param>
public sealed record MergeEnd(
    bool Done, string User, string Store, long Added, long Present, IReadOnlyList<string> Restored, IReadOnlyList<string> Problems) : MoveLine;
