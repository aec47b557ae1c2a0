namespace MailProxy.Moves.OldCopies;

/// <summary>
/// A copy by doveadm goes on when its caller has gone, and a hung one can wake much later. It would then repeat in a live mailbox
/// what a purge has deleted at the old store. So each one is recorded until it has answered or is proven to have ended. Meanwhile no
/// command routes its user to that store, or deletes the user's mail at another. Each member throws <see cref="MoveException"/>.
/// </summary>
internal sealed class StrayBackups(MoveContext context, TextWriter notes)
{
    /// <summary>The pause between two looks at Dovecot's processes.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a command waits for a backup while a user or an operator waits for that command.</summary>
    public static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(3);

    private BackupLedger Ledger => context.Routes.Backups;

    /// <summary>Returns the command that clears a user's records.</summary>
    public static string ClearCommand(string user) => $"mailproxy user clear-backup {ShellWord.Of(user)}";

    /// <summary>Runs a request that starts a backup at this server. The record stays if the request throws.</summary>
    public async Task<T> RunAsync<T>(MoveRecord move, StoreNode server, Func<Task<T>> backup, CancellationToken stop)
    {
        var record = RecordOf(move, server);
        await Ledger.WriteAsync(record, stop);
        var answer = await backup();
        await Ledger.DeleteAsync(record, stop);
        return answer;
    }

    /// <summary>Records that an earlier command of this move may have started a backup without a record.</summary>
    public Task SuspectAsync(MoveRecord move, CancellationToken stop) =>
        Ledger.WriteAsync(RecordOf(move, context.ServerOf(move.To, move.User, null)) with { Epoch = move.Epoch - 1 }, stop);

    /// <summary>Returns the records whose caller has gone.</summary>
    public async Task<IReadOnlyList<BackupRecord>> ListAsync(CancellationToken stop)
    {
        List<BackupRecord> strays = [];
        foreach (var record in await Ledger.ListAsync(user: null, stop))
        {
            if (!await HasCallerAsync(record, stop))
            {
                strays.Add(record);
            }
        }

        return strays;
    }

    /// <summary>Clears each of the user's records whose backup has ended.</summary>
    /// <param name="isRestarted">True if the operator says that Dovecot was restarted, so that no proof is needed.</param>
    /// <returns>How many records the user had, and a sentence for each one that stands.</returns>
    public async Task<(int Found, List<string> Standing)> ClearAsync(string user, bool isRestarted, CancellationToken stop)
    {
        var records = await Ledger.ListAsync(user, stop);
        List<string> standing = [];
        foreach (var record in records)
        {
            if (await HasCallerAsync(record, stop))
            {
                standing.Add(OfRunning(record));
            }
            else if (isRestarted)
            {
                await Ledger.DeleteAsync(record, stop);
            }
            else if (await AwaitEndAsync(record, ShortTimeout, stop) is { } sentence)
            {
                standing.Add(sentence);
            }
        }

        return (records.Count, standing);
    }

    /// <inheritdoc cref="FindObstacleAsync"/>
    public async Task RequireNoneAsync(string user, string store, TimeSpan timeout, MoveRecord? own, CancellationToken stop)
    {
        if (await FindObstacleAsync(user, store, timeout, own, stop) is { } obstacle)
        {
            throw new MoveException(obstacle) { Cause = MoveCauses.StrayBackup };
        }
    }

    /// <summary>Waits until the user's backups at a store have ended. Returns null, or sentences without the last full stop.</summary>
    /// <param name="own">The move that this command has locked, and for which it awaits no answer now. Or null.</param>
    public async Task<string?> FindObstacleAsync(string user, string store, TimeSpan timeout, MoveRecord? own, CancellationToken stop)
    {
        foreach (var record in (await Ledger.ListAsync(user, stop)).Where(record => record.Store == store))
        {
            // A caller that is about to connect shows in no list of processes.
            if (record.Move != own?.Id && await HasCallerAsync(record, stop))
            {
                return OfRunning(record);
            }

            if (await AwaitEndAsync(record, timeout, stop) is { } sentence)
            {
                return sentence;
            }
        }

        return null;
    }

    private static string OfRunning(BackupRecord record) =>
        $"A command of {PrintableText.Of(record.Operator)} runs a copy by doveadm of {record.User} at {record.Store}, "
        + "or died less than 30 s ago. Repeat this command when it has ended";

    private static string Describe(BackupRecord record) =>
        $"A copy by doveadm of {record.User} from {record.Started:yyyy-MM-dd HH:mm:ss} UTC may still run at {record.Store} "
        + $"({PrintableText.Of(record.Address)}), and could change or delete mail there";

    private static string NamePids(BackupRecord record) => $"doveadm's processes {string.Join(", ", record.Pids ?? [])}";

    private BackupRecord RecordOf(MoveRecord move, StoreNode server) => new(
        $"{Guid.NewGuid():N}", move.User, server.Id, server.Address, move.Id, move.Epoch, context.Time.GetUtcNow(), context.Operator);

    private async Task<bool> HasCallerAsync(BackupRecord record, CancellationToken stop) =>
        await context.Moves.FindAsync(record.Move, stop) is { IsDriven: true } listing && listing.Move.Epoch == record.Epoch;

    // Returns null once the backup has ended, and its record is deleted.
    private async Task<string?> AwaitEndAsync(BackupRecord record, TimeSpan timeout, CancellationToken stop)
    {
        var began = context.Time.GetTimestamp();
        var hasTold = false;
        try
        {
            // Each look is served by a process of its own, which only the next look rules out.
            record = await NarrowAsync(await NarrowAsync(record, stop), stop);
            while (record.Pids!.Count > 0 && context.Time.GetElapsedTime(began) < timeout)
            {
                if (!hasTold && context.Time.GetElapsedTime(began) >= ShortTimeout)
                {
                    await notes.WriteLineAsync(
                        $"{Describe(record)}. Waiting up to {timeout.TotalSeconds:0} s for {NamePids(record)} to end.");
                    hasTold = true;
                }

                await Task.Delay(Pause, context.Time, stop);
                record = await NarrowAsync(record, stop);
            }
        }
        catch (MoveException exception)
        {
            return $"{Describe(record)}. Its processes are not known: {exception.Message.TrimEnd('.')}. "
                + $"Once that Dovecot has been restarted or is gone for good, run: {ClearCommand(record.User)} --restarted";
        }

        if (record.Pids.Count == 0)
        {
            await Ledger.DeleteAsync(record, stop);
            return null;
        }

        // The next command then need not wait for processes that begin later.
        await Ledger.WriteAsync(record, stop);
        return $"{Describe(record)}. Wait until {NamePids(record)} there have ended, or kill them. "
            + $"Then repeat this command, or run: {ClearCommand(record.User)}";
    }

    private async Task<BackupRecord> NarrowAsync(BackupRecord record, CancellationToken stop)
    {
        if (record.Pids is [])
        {
            return record;
        }

        var store = context.NodeOf(record.Store) ?? throw new MoveException($"Consul lists no store {record.Store}");
        var busy = await context.Foreign.ListBusyProcessesAsync(context, store, record.Address, stop);
        return record with { Pids = [.. busy.Intersect(record.Pids ?? busy)] };
    }
}
