using System.Text.Json.Nodes;
using MailProxy.Protocols.Imap;

namespace MailProxy.ForeignStores.Targets;

/// <summary>A Dovecot that fetches a user's mail itself, by <c>doveadm backup</c>. That makes it a mirror, and goes on when the caller has gone.</summary>
/// <param name="isResumed">True if an earlier command may have left a <c>backup</c> running.</param>
internal sealed class DovecotTarget(Account source, Account target, Doveadm doveadm, Doveadm? atSource, bool isResumed, TextWriter output, TimeProvider time)
    : ICopyTarget
{
    private const int RunAgain = 2;
    private const int CannotDelete = 65;
    private const int Attempts = 4;

    // A backup waits only this long for the user's lock. So one whose caller has gone either runs, which makes ours wait, or gives up soon.
    private const int LockSeconds = 1;

    // With TLS, about one of 300 passes of Dovecot 2.3 stalls for good. Dovecot waits 600 s by default, which a store that indexes a large folder may need.
    private const int FirstStallSeconds = 20;
    private const int StallSeconds = 600;
    private static readonly TimeSpan Strays = TimeSpan.FromSeconds(LockSeconds + 2);
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    private long? _firstPass;
    private Watermarks _known = new();

    /// <summary>True if the old store is a Dovecot that speaks doveadm's own protocol. Otherwise the new one reads it by IMAP.</summary>
    public bool IsNative => source.Node.Candidates[0].Upkeep.Dsync is not null;

    public async Task<string?> FindObstacleAsync(MoveRecord move, CancellationToken stop)
    {
        if (await IsEmptyAsync(stop))
        {
            return null;
        }

        var present = await target.ReadAsync(stop);
        _known = Watermarks.Of(present);
        return await OldCopy.FindForeignAsync(source, target, present, stop, isFresh: move is { Epoch: 1, Step: MoveStep.Copying } && !isResumed);
    }

    public async Task<IReadOnlyList<string>> ForetellAsync(Mailbox mail, UserScripts? scripts, CancellationToken stop)
    {
        // Maildir++ has dots between the levels. Without the plugin listescape, Dovecot replaces the dots in names.
        var probe = await doveadm.RunAsync("mailboxPath", new() { ["user"] = target.Name, ["mailbox"] = new JsonArray("a.b") }, stop);
        var losesDots = probe.Rows is JsonArray and [{ } row] && $"{row["path"]}".EndsWith("/.a.b", StringComparison.Ordinal);
        var (prefix, separator) = await target.ByImapAsync(session => session.ReadNamingAsync(stop), stop);
        List<string> notes = [.. Forecast.OfNames(mail, prefix, separator, path => losesDots && path.Contains('.', StringComparison.Ordinal))];
        if (!target.HasSieve || scripts is null)
        {
            return scripts is { Texts.IsEmpty: false } && !IsNative ? [.. notes, $"Sieve scripts are not copied, because {target.Node.Id} registers no port for them."] : notes;
        }

        return scripts.Texts.IsEmpty ? notes : await target.BySieveAsync(
            async sieve =>
            {
                foreach (var (name, text) in scripts.Texts)
                {
                    notes.AddRange(await sieve.CheckAsync(text, stop) is { } why ? [Forecast.OfScript(name, target.Node.Id, why)] : []);
                }

                return notes;
            },
            stop);
    }

    public async Task PassAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop)
    {
        _firstPass ??= time.GetTimestamp();
        if (isLast && isResumed && time.GetElapsedTime(_firstPass.Value) < Strays)
        {
            // A backup of the earlier command may be waiting for the lock. After the route has changed, it would delete new mail.
            await BackUpAsync(isLast, progress, stop);
            await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (Strays - time.GetElapsedTime(_firstPass.Value)).Ticks)), time, stop);
        }

        await BackUpAsync(isLast, progress, stop);
        if (!isLast)
        {
            progress(await WeighAsync(stop));

            // Most messages are looked at now, and not while the user is on hold.
            await RequireOnlyCopiesAsync(stop);
        }
        else if (target.HasSieve && await source.ReadScriptsAsync(stop) is { } scripts)
        {
            foreach (var name in await target.BySieveAsync(sieve => sieve.MirrorAsync(scripts, stop), stop))
            {
                await output.WriteLineAsync($"{target.Node.Id} refuses the Sieve script '{PrintableText.Of(name)}' of {target.Name}.");
            }
        }
    }

    public async Task<(Mailbox Source, Mailbox Copy)> ReadBothAsync(CancellationToken stop)
    {
        var both = await Task.WhenAll(source.ReadAsync(stop), target.ReadAsync(stop));

        // RFC 7162 3.1.2.1: with a lower HIGHESTMODSEQ, mail programs would miss changes of flags.
        var behind = both[0].Folders.Select(folder => (Folder: folder, Copy: both[1].CopyOf(folder))).Where(
            pair => pair.Copy?.UidValidity == pair.Folder.UidValidity
                && (pair.Copy.HighestModSeq < pair.Folder.HighestModSeq || pair.Copy.UidNext < pair.Folder.UidNext)).ToList();
        foreach (var (folder, copy) in behind)
        {
            JsonObject raise = new()
            {
                ["user"] = target.Name,
                ["mailbox"] = ImapModifiedUtf7.DecodeLoosely(Encoding.Latin1.GetBytes(copy!.Name)),
                ["minNextUid"] = folder.UidNext.ToString(CultureInfo.InvariantCulture),
                ["minHighestModseq"] = folder.HighestModSeq.ToString(CultureInfo.InvariantCulture),
            };
            await doveadm.RequireAsync("mailboxUpdate", raise, stop);
        }

        return (both[0], behind.Count == 0 ? both[1] : await target.ReadAsync(stop));
    }

    public async Task<string?> FindLostUidlsAsync(CancellationToken stop)
    {
        if (!source.HasPop3)
        {
            return null;
        }

        // While the user works, either store may have messages that the other lacks. Ids that change do so for all messages of a kind.
        var both = await Task.WhenAll(source.ReadUidlsAsync(stop), target.ReadUidlsAsync(stop));
        var (lost, gained) = (both[0].Except(both[1]).Count(), both[1].Except(both[0]).Count());
        return lost == 0 || (gained == 0 && target.HasPop3) ? null : $"{lost} of {both[0].Count} messages would get another POP3 id at {target.Node.Id}";
    }

    public Task ActivateAsync(MoveRecord move, CancellationToken stop) => Task.CompletedTask;

    // Nothing is deleted, because the move's record may be from a restored Consul.
    public async Task<bool> DropAsync(MoveRecord move, CancellationToken stop)
    {
        try
        {
            if (await IsEmptyAsync(stop))
            {
                return true;
            }

            var present = await target.ReadAsync(stop);
            if (await OldCopy.FindForeignAsync(source, target, present, stop) is { } foreign)
            {
                await output.WriteLineAsync($"Warning: {foreign}.");
            }
            else
            {
                await OldCopy.MarkAsync(target, present, time, stop);
            }
        }
        catch (MoveException exception)
        {
            await output.WriteLineAsync($"The copy was not marked as old: {exception.Message}.");
        }

        return true;
    }

    // Mail may reach the new store during a long move. The next backup would delete it.
    private async Task RequireOnlyCopiesAsync(CancellationToken stop)
    {
        if (!await IsEmptyAsync(stop))
        {
            var present = await target.ReadAsync(stop, withMessages: false);
            _known = await OldCopy.FindForeignAsync(source, target, present, stop, known: _known) is { } foreign
                ? throw new MoveException(foreign) : Watermarks.Of(present);
        }
    }

    // IMAP is not asked, because it would create an INBOX, which backup must then delete.
    private async Task<bool> IsEmptyAsync(CancellationToken stop) =>
        (await doveadm.RunAsync("mailboxStatus", DovecotUsers.StatusOf(target.Name), stop)).Rows is JsonArray and [JsonObject row] && $"{row["messages"]}" == "0";

    private async Task BackUpAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop)
    {
        var host = source.Node.Address.Contains(':', StringComparison.Ordinal) ? $"[{source.Node.Address}]" : source.Node.Address;
        JsonObject backup = new()
        {
            ["user"] = target.Name,
            ["reverseSync"] = true,
            ["lockTimeout"] = LockSeconds,
            ["destination"] = new JsonArray(IsNative ? $"tcps:{host}:{source.Node.Candidates[0].Upkeep.Dsync}" : "imapc:"),
        };
        if (!isLast)
        {
            // The mark of an old copy stays until the last pass, in case this move fails.
            backup["excludeMailbox"] = new JsonArray($"*{OldCopy.Mark}");
        }

        var (began, hasWaited, hasReset, isJustReset) = (time.GetTimestamp(), false, false, false);
        for (var attempt = 1; ; attempt++)
        {
            // Right after a reset, a look would give the INBOX a new id again.
            await (isJustReset ? Task.CompletedTask : RequireOnlyCopiesAsync(stop));
            isJustReset = false;
            var since = time.GetUtcNow();

            // Without this, doveadm skips a folder whose counters are the same at both stores, even if its messages are not.
            backup["fullSync"] = !isLast || attempt > 1;
            backup["timeout"] = attempt == 1 ? FirstStallSeconds : StallSeconds;
            var exit = await WatchAsync(doveadm.RunAsync("backup", backup, stop, isLong: true), isLast ? null : progress, stop);
            if (exit == 0 || (exit == RunAgain && attempt >= Attempts))
            {
                return;
            }

            var error = exit == RunAgain ? LoggedError.None : await ReadErrorAsync(since, stop);
            if (error.IsLocked && time.GetElapsedTime(began) < LongestWait)
            {
                await output.WriteAsync(hasWaited ? "" : $"Waiting until an earlier copy of {target.Name} has ended.\n");
                (hasWaited, attempt) = (true, attempt - 1);
            }
            else if (exit == CannotDelete && !hasReset && await MaildirInbox.TryResetAsync(doveadm, target.Name, stop))
            {
                hasReset = isJustReset = true;
            }
            else if (attempt >= Attempts)
            {
                throw new MoveException($"{target.Node.Id} could not copy: doveadm backup ended with {exit}{(error.Text.Length > 0 ? error.Text : ". See Dovecot's log")}");
            }
        }
    }

    private async Task<LoggedError> ReadErrorAsync(DateTimeOffset since, CancellationToken stop)
    {
        var here = await doveadm.ErrorAsync(target.Name, stop, since);
        if (atSource is null)
        {
            return here;
        }

        var there = await atSource.ErrorAsync(source.Name, stop, since);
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

    private async Task<CopyProgress> WeighAsync(CancellationToken stop) =>
        (await DovecotUsers.WeighAsync(doveadm, [target.Name], stop))[0] is var user ? new(user.Messages, user.Octets) : default;
}
