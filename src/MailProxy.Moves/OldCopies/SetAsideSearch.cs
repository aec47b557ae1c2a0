namespace MailProxy.Moves.OldCopies;

/// <summary>The set-aside files of this machine and of the reference stores, and those on other machines that Consul names.</summary>
/// <param name="Files">The oldest first.</param>
internal sealed record SetAsideSearch(IReadOnlyList<FoundFile> Files, IReadOnlyList<SetAsideGap> Gaps)
{
    private static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(30);

    public IReadOnlyList<string> NotAsked => [.. Gaps.Select(gap => gap.Sentence)];

    public static Task<SetAsideSearch> RunAsync(MoveContext context, IEnumerable<StoreNode> stores, CancellationToken stop) =>
        RunAsync(context, stores, UsualPatience, stop);

    public static async Task<SetAsideSearch> RunAsync(MoveContext context, IEnumerable<StoreNode> stores, TimeSpan patience, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(patience, context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var keepers = stores.Select(context.CopiesAt).OfType<ReferenceCopies>();
        var parts = await Task.WhenAll(
        [
            .. keepers.Select(store => TryAsync(store.Store.Id, AtStoreAsync(store, limit.Token), stop)),
            TryAsync(Environment.MachineName, Task.Run(() => Here(context), stop), stop),
            TryAsync("other machines", ElsewhereAsync(context, limit.Token), stop),
        ]);

        // A store may share its folder with this machine's commands, and Consul names this machine's files too.
        var files = parts.SelectMany(part => part.Files).DistinctBy(found => found.File.Name).OrderBy(found => found.File.Time);
        return new([.. files], [.. parts.SelectMany(part => part.Gaps)]);
    }

    public IReadOnlyList<FoundFile> Of(string user) =>
        [.. Files.Where(found => found.File.User.Equals(user, StringComparison.OrdinalIgnoreCase))];

    private static async Task<SetAsideSearch> TryAsync(string place, Task<IEnumerable<FoundFile>> listing, CancellationToken stop)
    {
        try
        {
            return new([.. await listing], []);
        }
        catch (Exception exception) when (exception is MoveException or IOException or UnauthorizedAccessException)
        {
            return new([], [new(place, exception.Message, IsDenied: exception is UnauthorizedAccessException)]);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new([], [new(place, "no answer came in time.", IsDenied: false)]);
        }
    }

    private static async Task<IEnumerable<FoundFile>> AtStoreAsync(ReferenceCopies store, CancellationToken stop)
    {
        var files = await store.ListSetAsideAsync(stop);
        return files.Select(file => new FoundFile(file, store, IsElsewhere: false));
    }

    private static IEnumerable<FoundFile> Here(MoveContext context) =>
        context.SetAside.List().Select(file => new FoundFile(file, null, IsElsewhere: false));

    private static async Task<IEnumerable<FoundFile>> ElsewhereAsync(MoveContext context, CancellationToken stop)
    {
        var hints = await context.Routes.SetAside.ListAsync(stop);
        return hints.Where(hint => !context.SetAside.IsGone(hint)).Select(hint => new FoundFile(hint, null, IsElsewhere: true));
    }
}

/// <param name="Place">Whose files may be missing: a store's id, or another name.</param>
/// <param name="IsDenied">True if this user may not read this machine's folder.</param>
internal sealed record SetAsideGap(string Place, string Reason, bool IsDenied)
{
    public string Sentence => $"The files of {Place} are not known: {Reason}";
}
