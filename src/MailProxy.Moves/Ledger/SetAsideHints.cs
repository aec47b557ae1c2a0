namespace MailProxy.Moves.Ledger;

/// <summary>
/// Tells other machines of the set-aside files that wait for an operator. A hint is never a reason to read or delete a file.
/// Its value is an array with one file, because every version takes an object in this folder for a plan.
/// </summary>
internal sealed class SetAsideHints(RetryingConsul consul)
{
    private const int MostHints = 1_000;

    public async Task<IReadOnlyList<SetAsideFile>> ListAsync(CancellationToken stop)
    {
        var files = new List<SetAsideFile>();
        foreach (var pair in await consul.ListAsync(consul.Keys.SetAside, stop))
        {
            if (OperatorText.TryRead(pair.Value, out var text, out _)
                && OperatorText.TryReadJson(text, MovesJson.Default.SetAsideFileArray, out var value, out _)
                && value is [{ User: not null, Store: not null, Machine: not null, Path: not null } file]
                && pair.Key == consul.Keys.SetAside + file.Name)
            {
                files.Add(file);
            }
        }

        return files;
    }

    public async Task WriteAsync(SetAsideFile file, CancellationToken stop)
    {
        var keys = await consul.RunAsync(() => consul.Client.Kv.KeysAsync(consul.Keys.SetAside, default, stop), stop);
        if (keys.Value.Count >= MostHints)
        {
            throw new MoveException($"Consul names {MostHints} such files already");
        }

        var value = JsonSerializer.SerializeToUtf8Bytes([file], MovesJson.Default.SetAsideFileArray);
        await consul.RunAsync(() => consul.Client.Kv.PutAsync(consul.Keys.SetAside + file.Name, value, stop), stop);
    }

    public Task DeleteAsync(SetAsideFile hint, CancellationToken stop) =>
        consul.RunAsync(() => consul.Client.Kv.DeleteAsync(consul.Keys.SetAside + hint.Name, stop), stop);
}
