using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Targets;

/// <summary>Runs <c>doveadm backup</c> at the new store until it succeeds. It goes on there when the caller has gone.</summary>
internal sealed class DovecotMirror(Account source, Account target, Doveadm doveadm, MirrorCheck check, TextWriter output, TimeProvider time)
{
    // A backup waits only this long for the user's lock. So one whose caller has gone either runs, which makes ours wait, or gives up soon.
    public const int LockSeconds = 1;

    private const int RunAgain = 2;
    private const int CannotDelete = 65;
    private const int Attempts = 4;

    // With TLS, about one of 300 passes of Dovecot 2.3 stalls for good. Dovecot waits 600 s by default, which a store that indexes a large folder may need.
    private const int FirstStallSeconds = 20;
    private const int StallSeconds = 600;
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    private bool _hasToldOfLock;

    /// <summary>Returns the review that allowed the last attempt.</summary>
    public async Task<Review> RunAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        var attempt = 1;
        var hasReset = false;
        var review = await check.PrepareAsync(stop);
        while (true)
        {
            var since = time.GetUtcNow();
            var backup = check.Gate.MirrorAsync(review, ParametersOf(review, isLast, attempt), stop);
            var exit = await WatchAsync(backup, isLast ? null : progress, stop);
            if (exit == 0 || (exit == RunAgain && attempt >= Attempts))
            {
                return review;
            }

            var error = exit == RunAgain ? LoggedError.None : await ReadErrorAsync(since, stop);
            check.ForgetInbox();
            review = await check.PrepareAsync(stop);
            if (error.IsLocked && time.GetElapsedTime(began) < LongestWait)
            {
                await TellOfLockAsync();
                continue;
            }

            // No look may follow a reset, because it would give the INBOX a new id again.
            if (exit == CannotDelete && !hasReset && await check.Gate.TryResetInboxAsync(review, stop))
            {
                hasReset = true;
            }
            else if (attempt >= Attempts)
            {
                var why = error.Text.Length > 0 ? error.Text : ". See Dovecot's log";
                throw new MoveException($"{target.Node.Id} could not copy: doveadm backup ended with {exit}{why}");
            }

            attempt++;
        }
    }

    public async Task<CopyProgress> WeighAsync(CancellationToken stop)
    {
        var user = (await DovecotUsers.WeighAsync(doveadm, [target.Name], stop))[0];
        return new(user.Messages, user.Octets);
    }

    private JsonObject ParametersOf(Review review, bool isLast, int attempt)
    {
        // A mark belongs to one store. The review has not looked into other people's folders.
        List<string> excluded = [$"*{OldCopy.Mark}", .. review.LiveMailbox.Others.Union(review.Copy.Mailbox.Others).Select(Folder.Decode)];
        if (!isLast && !check.IsInboxProven)
        {
            excluded.Add("INBOX");
        }

        var host = source.Node.Address.Contains(':', StringComparison.Ordinal) ? $"[{source.Node.Address}]" : source.Node.Address;
        return new()
        {
            ["user"] = target.Name,
            ["reverseSync"] = true,
            ["lockTimeout"] = LockSeconds,
            ["destination"] = new JsonArray(source.Node.Candidates[0].Upkeep.Dsync is { } port ? $"tcps:{host}:{port}" : "imapc:"),
            ["excludeMailbox"] = new JsonArray([.. excluded.Select(name => (JsonNode)name)]),

            // Without this, doveadm skips a folder whose counters are the same at both stores, even if its messages are not.
            ["fullSync"] = true,
            ["timeout"] = attempt == 1 ? FirstStallSeconds : StallSeconds,
        };
    }

    private async Task TellOfLockAsync()
    {
        if (!_hasToldOfLock)
        {
            _hasToldOfLock = true;
            await output.WriteLineAsync($"Waiting until an earlier copy of {target.Name} has ended.");
        }
    }

    private async Task<LoggedError> ReadErrorAsync(DateTimeOffset since, CancellationToken stop)
    {
        var here = await doveadm.ErrorAsync(target.Name, stop, since);
        if (source.Doveadm is null)
        {
            return here;
        }

        var there = await source.Doveadm.ErrorAsync(source.Name, stop, since);
        return new(here.Text + there.Text, here.IsLocked || there.IsLocked);
    }

    // Asking for the progress also reveals a server that has gone without closing the connection.
    private async Task<int> WatchAsync(Task<DoveadmAnswer> backup, Action<CopyProgress>? progress, CancellationToken stop)
    {
        while (progress is not null && await Task.WhenAny(backup, Task.Delay(ProgressEvery, time, stop)) != backup)
        {
            progress(await WeighAsync(stop));
        }

        return (await backup).Exit;
    }
}
