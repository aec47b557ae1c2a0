namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// What a proxy's watch has read of one folder, for the commands that run in that proxy. A proxy goes on with old routes
/// when it must. A move must not, so only an answer of Consul that the proxy has taken as it came is offered here.
/// </summary>
/// <param name="folder">The name of the folder, with a slash at the end.</param>
internal sealed class SharedFolder<T>(string folder, RouteLoss? loss)
    where T : notnull
{
    // A watch that works sees each change within this time.
    private static readonly TimeSpan LongestLag = TimeSpan.FromSeconds(1);

    private volatile Edition _latest = new(null, 0);

    /// <summary>Only the proxy's watch may call this.</summary>
    public void Offer(FolderContent<T> content, ulong index) => Replace(new(content, index));

    /// <summary>The proxy's watch calls this when its content may differ from Consul's.</summary>
    public void Withdraw() => Replace(new(null, 0));

    /// <summary>
    /// Passes on the content and each change of it, beginning with one that is at least as new as this call. Returns as
    /// soon as the proxy's content is not known to be current. The caller must then read the folder itself.
    /// </summary>
    /// <param name="kv">Has the caller's token.</param>
    public async Task FollowAsync(IConsulKv kv, TimeProvider time, Action<FolderContent<T>> take, CancellationToken stop)
    {
        try
        {
            var edition = await ConfirmAsync(kv, time, stop);
            while (edition?.Content is { } content)
            {
                take(content);
                await edition.Replaced.Task.WaitAsync(stop);
                edition = _latest;
            }
        }
        catch (Exception exception) when (exception is ConsulException or OperationCanceledException)
        {
            // Consul has failed, the proxy's watch lags, or the caller stops. The caller's own watch deals with each.
            return;
        }
    }

    private async Task<Edition?> ConfirmAsync(IConsulKv kv, TimeProvider time, CancellationToken stop)
    {
        var edition = _latest;
        if (edition.Content is null)
        {
            return null;
        }

        var now = await kv.LookAtFolderAsync(folder, stop);
        if (now.IsFiltered)
        {
            return null;
        }

        // A Consul that has lost its data gives out the same indexes again.
        if (loss is not null && !await loss.IsSameConsulAsync(kv, stop))
        {
            return null;
        }

        // The index of an empty folder may change with every write to Consul.
        var areBothEmpty = !now.Value && !edition.Content.Names.Any();
        if (edition.Index == now.Index || areBothEmpty)
        {
            return edition;
        }

        // A higher index counts only in an answer that comes later, because a restored Consul has a lower one.
        using var limit = new CancellationTokenSource(LongestLag, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        do
        {
            await edition.Replaced.Task.WaitAsync(either.Token);
            edition = _latest;
        }
        while (edition.Content is not null && edition.Index < now.Index);

        // That answer may have been on its way since before a restore.
        if (edition.Index > now.Index && edition.Index > (await kv.LookAtFolderAsync(folder, stop)).Index)
        {
            return null;
        }

        return edition;
    }

    private void Replace(Edition next)
    {
        var before = _latest;
        _latest = next;
        before.Replaced.TrySetResult();
    }

    private sealed record Edition(FolderContent<T>? Content, ulong Index)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
