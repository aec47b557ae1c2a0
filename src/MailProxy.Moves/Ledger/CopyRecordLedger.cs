namespace MailProxy.Moves.Ledger;

/// <summary>Keeps the records of old copies that were over quota. A record is never a reason to delete.</summary>
internal sealed class CopyRecordLedger(RetryingConsul consul)
{
    /// <summary>Returns null if there is none.</summary>
    public async Task<string?> ReadAsync(string store, string user, CancellationToken stop)
    {
        var pair = await consul.GetAsync(consul.Keys.CopyRecord(store, user), stop);
        return pair is null ? null : Encoding.UTF8.GetString(pair.Value ?? []);
    }

    public Task WriteAsync(string store, string user, string text, CancellationToken stop) => consul.RunAsync(
        () => consul.Client.Kv.PutAsync(consul.Keys.CopyRecord(store, user), Encoding.UTF8.GetBytes(text), stop), stop);

    public Task DeleteAsync(string store, string user, CancellationToken stop) =>
        consul.RunAsync(() => consul.Client.Kv.DeleteAsync(consul.Keys.CopyRecord(store, user), stop), stop);
}
