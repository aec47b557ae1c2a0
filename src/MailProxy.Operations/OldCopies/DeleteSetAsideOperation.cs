using MailProxy.MoveApi;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <summary><c>mailproxy set-aside delete</c>. See docs/set-aside.md.</summary>
internal static class DeleteSetAsideOperation
{
    public static async Task<DeletedSetAside> DeleteAsync(OperationCall call, DeleteSetAsideRequest request)
    {
        if (request.Problem() is { } problem)
        {
            throw new OperationException(problem) { IsUsage = true };
        }

        await using var context = call.Cluster.OpenMoves(call.Operator);
        await context.StartAsync(call.Stop);
        var search = await SetAsideSearch.RunAsync(context, context.Router.Stores, call.Stop);
        var deletion = new SetAsideDeletion(context, new(call.Cluster.Settings.Consul, context.Time), request.Force, request.DryRun);
        List<SetAsideFile> deleted = [];
        List<KeptFile> kept = [];
        foreach (var found in Select(search, request, context.Time.GetUtcNow()))
        {
            if (await deletion.TryAsync(found, call.Stop) is { } stays)
            {
                kept.Add(await WithRestoreAsync(context, stays, call.Stop));
            }
            else
            {
                deleted.Add(found.File);
            }
        }

        if (!request.DryRun)
        {
            await context.SetAside.ForgetGoneAsync(call.Stop);
        }

        // The one file that was asked for is found, so no other place matters.
        var notAsked = request.File is null ? search.NotAsked : [];
        return new(kept.Count == 0 && notAsked.Count == 0, request.DryRun, deleted, kept, notAsked)
        {
            Forced = kept.Exists(file => file.Reason == KeptReasons.Doubtful) ? Forced(request) : null,
        };
    }

    // An address is not resolved: a closed account's name may be an alias of somebody else by now.
    private static List<FoundFile> Select(SetAsideSearch search, DeleteSetAsideRequest request, DateTimeOffset now)
    {
        IEnumerable<FoundFile> files = request.User is null ? search.Files : search.Of(request.User);
        if (request.File is { } named)
        {
            files = files.Where(found => found.IsNamed(named));
            if (!files.Any())
            {
                var whose = request.User is null ? "" : " of this user";
                var missing = $"There is no set-aside file '{PrintableText.Of(named)}'{whose}. To list all: mailproxy set-aside";
                throw new OperationException(string.Join('\n', [missing, .. search.NotAsked]));
            }
        }

        var age = Request.AgeOf(request.OlderThan) ?? TimeSpan.Zero;
        return [.. files.Where(found => found.IsOlderThan(age, now))];
    }

    // A closed account has no mailbox to restore to.
    private static async Task<KeptFile> WithRestoreAsync(MoveContext context, KeptFile kept, CancellationToken stop)
    {
        try
        {
            if (kept.Reason != KeptReasons.Doubtful || await context.RereadAsync(kept.File.User, stop) is null)
            {
                return kept;
            }
        }
        catch (MoveException)
        {
            // Without the directory, the restore would fail too.
            return kept;
        }

        var restore = $"mailproxy set-aside restore {ShellWord.Of(kept.File.User)} --file {ShellWord.Of(kept.File.Name)}";
        return kept with { Text = $"{kept.Text} To bring it back, run: {restore}" };
    }

    private static string Forced(DeleteSetAsideRequest request)
    {
        string?[] words =
        [
            "mailproxy set-aside delete",
            request.User is null ? null : ShellWord.Of(request.User),
            request.OlderThan is null ? null : $"--older-than {request.OlderThan}",
            request.File is null ? null : $"--file {ShellWord.Of(request.File)}",
            "--force",
        ];
        return string.Join(' ', words.OfType<string>());
    }
}
