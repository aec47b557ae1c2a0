using System.Collections.Concurrent;
using MailProxy.Moves.Bulk;

namespace MailProxy.Moves.OldCopies;

/// <summary>
/// To remove a store is to delete all its mail. So each user's mail passes the dry run of a purge, which compares the contents.
/// Nothing is set aside then, so only what the user has deleted may be missing at the live store.
/// </summary>
/// <param name="notes">Gets the progress, and a line for each user who keeps the store.</param>
internal sealed class DiskRelease(MoveContext context, StoreNode store, TextWriter notes)
{
    private const int UsersAtOnce = 4;

    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(5);

    private readonly UserPurge _purge = new(context, TextWriter.Null);
    private readonly Lock _gate = new();
    private long _toldAt = context.Time.GetTimestamp();
    private int _compared;

    /// <summary>Returns sentences for each reason why the store may have a last copy.</summary>
    /// <param name="file">A file with all users who have lived there, or null.</param>
    public async Task<List<string>> FindObstaclesAsync(string? file, CancellationToken stop)
    {
        List<string> obstacles = [];
        try
        {
            var listed = file is null ? null : await ListedUsers.ReadAsync(file, new(context), stop);
            var owners = await CopyOwners.ListAsync(context, store, listed?.Users ?? [], stop);
            if (listed is { Gap: { } gap })
            {
                obstacles.Add($"{gap}.");
            }
            else if (listed is null && !owners.IsWhole)
            {
                obstacles.Add($"Neither {store.Id} nor the directory can list all users. Give --users FILE.");
            }

            // A login creates a mailbox. A Dovecot knows who has one, and another server is asked about each user anyway.
            var readers = StoreKinds.Of(store) == StoreKind.Imap ? owners.Users : listed?.Users ?? [];
            obstacles.AddRange(await StoreRemains.FindAsync(context, store, readers, isRemoval: true, stop));
            List<string> users = [.. owners.Users, .. owners.Strangers];
            var keepers = new ConcurrentBag<string>(await ListLiveAsync(stop));
            var options = new ParallelOptions { MaxDegreeOfParallelism = UsersAtOnce, CancellationToken = stop };
            await Parallel.ForEachAsync(users, options, async (user, cancel) =>
            {
                if (await FindObstacleAsync(user, cancel) is { } obstacle)
                {
                    keepers.Add(user);
                    Tell(user, obstacle);
                }

                TellProgress(users.Count);
            });
            if (keepers.Distinct().Count() is > 0 and var count)
            {
                obstacles.Add(
                    $"{store.Id} may have mail that {count} users lack. Do what the lines above say, and repeat this command. "
                    + $"To purge all its old copies at once: mailproxy stores purge {ShellWord.Of(store.Id)} --older-than 0d.");
            }
        }
        catch (MoveException exception)
        {
            obstacles.Add($"It is not known whose mail {store.Id} has: {exception.Message.TrimEnd('.')}.");
        }

        return obstacles;
    }

    private static string See(string user) => $"See: mailproxy locate {ShellWord.Of(user)}";

    // A reference store's list of old copies lacks the users whom it still serves, and unfinished moves.
    private async Task<List<string>> ListLiveAsync(CancellationToken stop)
    {
        var list = new StoreList(context, store);
        List<string> users = [];
        while (list.TellsMail && await list.PeekAsync(stop) is { } user)
        {
            if (list.Take() is { HasLiveMail: true } or { Staged.IsEmpty: false })
            {
                users.Add(user);
                Tell(user, $"{store.Id} has mail that is no old copy. {See(user)}");
            }
        }

        return list.Silence is { } silence ? throw new MoveException(silence.Doubt!) : users;
    }

    private async Task<string?> FindObstacleAsync(string user, CancellationToken stop)
    {
        try
        {
            var copies = context.CopiesAt(context.ServerOf(store.Id, user, null));
            if (await copies.FindAsync(user, stop) is null && !await copies.HasScriptsAsync(user, stop))
            {
                return null;
            }

            if (ConsulKey.NameProblem(user) is not null || await FreshRoute.FindAsync(context, user, stop) is not { } route)
            {
                return $"The directory knows no such user, or no rule names a store, so this mail may be the only copy. {See(user)}";
            }

            if (route.Store == store.Id)
            {
                return $"The user lives at {store.Id}. Move the user first.";
            }

            return Describe(user, await _purge.CompareAsync(user, store.Id, stop));
        }
        catch (MoveException exception)
        {
            return exception.Message;
        }
    }

    private string? Describe(string user, PurgeResult result)
    {
        var copy = $"{ShellWord.Of(user)} --from {ShellWord.Of(store.Id)}";
        List<string> sentences = [];
        if (result.Brought > 0)
        {
            sentences.Add($"{result.Brought} messages reached {store.Id} after the move. Bring them over with 'mailproxy user merge {copy}'.");
        }

        if (result.Doubtful > 0)
        {
            sentences.Add($"Only {store.Id} has {result.Doubtful} messages, scripts or folders. The user may have deleted them, or a restore lost them.");
            sentences.AddRange(result.Left.Select(left => $"In a purge at {store.Id}: {left}."));
            sentences.Add($"Set them aside with 'mailproxy user purge {copy}'.");
        }

        return sentences.Count == 0 ? null : string.Join(' ', sentences);
    }

    private void Tell(string user, string obstacle)
    {
        lock (_gate)
        {
            notes.WriteLine(PrintableText.Of($"{user}: {obstacle}", limit: 2_000));
        }
    }

    private void TellProgress(int users)
    {
        lock (_gate)
        {
            if (++_compared == users || context.Time.GetElapsedTime(_toldAt) >= ProgressEvery)
            {
                _toldAt = context.Time.GetTimestamp();
                notes.WriteLine($"Compared the mail of {_compared} of {users} users.");
            }
        }
    }
}
