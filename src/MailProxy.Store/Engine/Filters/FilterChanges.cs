namespace MailProxy.Store.Engine.Filters;

/// <summary>
/// Changes rows of the table <c>sieve</c>. Changes for the same user run one at a time, because each change reads a row and then replaces it.
/// </summary>
internal sealed class FilterChanges(StoreParts parts)
{
    private readonly SemaphoreSlim[] _turns = [.. Enumerable.Range(0, 64).Select(_ => new SemaphoreSlim(1))];

    /// <param name="change">Returns the new scripts, or null to change nothing.</param>
    /// <exception cref="StoreFaultException">The change failed and left nothing behind.</exception>
    public Task<bool> ChangeScriptsAsync(string user, Func<UserScripts, UserScripts?> change) => ChangeAsync(
        user, () => change(parts.Filters.ReadScripts(user) ?? UserScripts.None), (group, scripts) => parts.Filters.WriteScripts(group, user, scripts));

    /// <param name="change">Returns the new list, or null to change nothing.</param>
    /// <exception cref="StoreFaultException">The change failed and left nothing behind.</exception>
    public Task<bool> ChangeAnsweredAsync(string user, Func<byte[], byte[]?> change) =>
        ChangeAsync(user, () => change(parts.Filters.ReadAnswered(user) ?? []), (group, list) => FilterRows.WriteAnswered(group, user, list));

    private async Task<bool> ChangeAsync<T>(string user, Func<T?> change, Action<CommitGroup, T> write)
        where T : class
    {
        var turn = _turns[(uint)user.GetHashCode(StringComparison.Ordinal) % _turns.Length];
        await turn.WaitAsync();
        try
        {
            return change() is { } changed && await parts.Committer.SubmitAsync(
                group =>
                {
                    group.MustServe(user);
                    write(group, changed);
                    return true;
                },
                CancellationToken.None);
        }
        finally
        {
            turn.Release();
        }
    }
}
