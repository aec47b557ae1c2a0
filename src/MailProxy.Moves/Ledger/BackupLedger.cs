namespace MailProxy.Moves.Ledger;

/// <summary>
/// Keeps each <see cref="BackupRecord"/> in Consul. Its value is an array with one record, because every version takes
/// an object in this folder for a plan.
/// </summary>
internal sealed class BackupLedger(RetryingConsul consul)
{
    /// <param name="user">Null for all users.</param>
    /// <exception cref="MoveException">A record cannot be read, so it is not known which backups may run.</exception>
    public async Task<List<BackupRecord>> ListAsync(string? user, CancellationToken stop)
    {
        var folder = user is null ? consul.Keys.Backups : consul.Keys.BackupsOf(user);
        return [.. (await consul.ListAsync(folder, stop)).Select(Read)];
    }

    public Task WriteAsync(BackupRecord record, CancellationToken stop)
    {
        var value = JsonSerializer.SerializeToUtf8Bytes([record], MovesJson.Default.BackupRecordArray);
        return consul.RunAsync(() => consul.Client.Kv.PutAsync(KeyOf(record), value, stop), stop);
    }

    public Task DeleteAsync(BackupRecord record, CancellationToken stop) =>
        consul.RunAsync(() => consul.Client.Kv.DeleteAsync(KeyOf(record), stop), stop);

    private string KeyOf(BackupRecord record) => consul.Keys.BackupsOf(record.User) + record.Id;

    private BackupRecord Read(KvPair pair)
    {
        if (OperatorText.TryRead(pair.Value, out var text, out _)
            && OperatorText.TryReadJson(text, MovesJson.Default.BackupRecordArray, out var value, out _)
            && value is [{ Id: not null, User: not null, Store: not null, Address: not null, Move: not null } record]
            && pair.Key == KeyOf(record))
        {
            return record;
        }

        throw new MoveException(
            $"Consul key {PrintableText.Of(pair.Key)} is no record of a copy by doveadm. Delete it if no copy is running.");
    }
}

/// <summary>A copy by doveadm that a move is about to start, or has started and got no answer to.</summary>
/// <param name="Store">The store at which it runs, and deletes.</param>
/// <param name="Address">That of the store's server.</param>
/// <param name="Move">The id of the move. With <paramref name="Epoch"/>, it names the command that waits for the answer.</param>
internal sealed record BackupRecord(
    string Id, string User, string Store, string Address, string Move, int Epoch, DateTimeOffset Started, string Operator)
{
    /// <summary>The processes that have held a connection ever since the caller went. Null until somebody has looked.</summary>
    public IReadOnlyList<int>? Pids { get; init; }
}
