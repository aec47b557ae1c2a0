using MailProxy.Directory.Homes;

namespace MailProxy.Moves.Ledger;

/// <summary>
/// Remembers the writes of homes whose outcome is unknown. A directory may carry one out after its command has died or given up, and so after
/// <see cref="HomesLock"/> has ended. A record has a line with the time, and a line "HOME USER" for each write.
/// </summary>
internal sealed class UnsettledHomes(RetryingConsul consul)
{
    private static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    /// <summary>Runs a write. Its record stays if it throws.</summary>
    public async Task<T> WriteAsync<T>(IReadOnlyList<HomeChange> changes, Func<Task<T>> write, CancellationToken stop)
    {
        var key = $"{consul.Keys.UnsettledHomes}{Guid.NewGuid():N}";
        var lines = changes.Select(change => $"{change.Home} {change.User}").Prepend(consul.Time.GetUtcNow().ToString("u", CultureInfo.InvariantCulture));
        await consul.RunAsync(() => consul.Client.Kv.PutAsync(key, Encoding.UTF8.GetBytes(string.Join('\n', lines)), stop), stop);
        var result = await write();
        await DeleteAsync(key, stop);
        return result;
    }

    /// <summary>Returns the homes that each user may still get, with the keys of their records.</summary>
    /// <param name="tidies">True to delete records that have expired.</param>
    public async Task<ILookup<string, (string Home, string Key)>> ListAsync(bool tidies, CancellationToken stop)
    {
        var writes = new List<(string[] Words, string Key)>();
        foreach (var pair in await consul.ListAsync(consul.Keys.UnsettledHomes, stop))
        {
            var lines = Encoding.UTF8.GetString(pair.Value ?? []).Split('\n');
            if (!DateTimeOffset.TryParse(lines[0], CultureInfo.InvariantCulture, out var began) || consul.Time.GetUtcNow() - began < Memory)
            {
                writes.AddRange(lines.Skip(1).Select(line => (line.Split(' ', 2), pair.Key)));
            }
            else if (tidies)
            {
                await DeleteAsync(pair.Key, stop);
            }
        }

        return writes.ToLookup(write => write.Words[^1], write => (write.Words[0], write.Key), StringComparer.Ordinal);
    }

    private async Task DeleteAsync(string key, CancellationToken stop) =>
        await consul.RunAsync(() => consul.Client.Txn.ApplyAsync([new() { Verb = "delete", Key = key }], stop), stop);
}
