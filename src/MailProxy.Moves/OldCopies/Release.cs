namespace MailProxy.Moves.OldCopies;

/// <summary>Reads the live mailbox after a deletion, and takes what it returns out of the files that were saved before.</summary>
/// <param name="isFreed">False if the store frees the files of deleted mail only later, so that the look proves too little.</param>
internal sealed class Release(
    MoveContext context, ReleaseOrder order, bool isFreed, Func<SetAsideFile, CancellationToken, Task<SavedContents>> contentsOf)
{
    private readonly List<SetAsideFile> _staying = [];

    // What was known to be missing before the deletion has files of its own.
    private readonly HashSet<UInt128> _elsewhere = [];
    private string? _harm;

    /// <summary>Returns the files that stay.</summary>
    /// <exception cref="MoveException">The deletion has harmed the live mailbox, or that cannot be read.</exception>
    public async Task<List<SetAsideFile>> RunAsync(List<SetAsideFile> files, CancellationToken stop)
    {
        await FindElsewhereAsync(files.Min(file => file.Time), stop);
        List<SavedContents> all = [];
        foreach (var file in files)
        {
            all.Add(await contentsOf(file, stop));
        }

        var live = await ReadLiveAsync(all, stop);
        foreach (var (file, contents) in files.Zip(all))
        {
            await ReleaseFileAsync(file, contents, new(contents.Folders, live, isWhole: false), stop);
        }

        if (_harm is not null)
        {
            throw new MoveException(
                $"After the deletion at {order.Store}, {_harm}, so the stores may share files. The mail is set aside. "
                + $"Give each store files of its own, and bring it back with: mailproxy set-aside restore {ShellWord.Of(order.User)}")
            {
                Cause = MoveCauses.SameFiles,
            };
        }

        return _staying;
    }

    private async Task FindElsewhereAsync(DateTimeOffset since, CancellationToken stop)
    {
        var later = context.SetAside.ListOf(order.User).Where(file => file.Store == order.Store && file.Time >= since);
        foreach (var file in later.Where(file => file.Cause is not (SetAsideCauses.Unverified or SetAsideCauses.Verified)))
        {
            var contents = await contentsOf(file, stop);
            _elsewhere.UnionWith(contents.Sizes.Keys);
            _elsewhere.UnionWith(contents.Scripts);
        }
    }

    // Sizes only choose what is read first. A second look finds a message that the user has filed during the first,
    // and shows the loss of a disk that the first noticed only at the scripts.
    private async Task<LiveMail> ReadLiveAsync(List<SavedContents> all, CancellationToken stop)
    {
        var wanted = all.SelectMany(contents => contents.Sizes).Where(message => !_elsewhere.Contains(message.Key)).ToList();
        var store = context.CopiesAt(order.Live);
        var live = await store.ReadLiveAsync(order.User, wanted.Select(message => message.Value).ToHashSet(), stop);
        var comparison = new CopyComparison([], live);
        var scripts = all.SelectMany(contents => contents.Scripts).Except(_elsewhere);
        if (wanted.TrueForAll(message => comparison.Has(message.Key)) && scripts.All(comparison.HasScript))
        {
            return live;
        }

        return await store.ReadLiveAsync(order.User, sizes: null, stop);
    }

    private async Task ReleaseFileAsync(SetAsideFile file, SavedContents contents, CopyComparison live, CancellationToken stop)
    {
        bool IsLost(UInt128 digest) => !live.Has(digest) && !live.HasScript(digest) && !_elsewhere.Contains(digest);
        var lost = contents.Folders.SelectMany(
            folder => folder.Messages.Where(message => IsLost(message.Value)).Select(message => (Folder: folder, Uid: message.Key))).ToList();
        var harm = FindHarm([.. lost.Select(message => message.Folder).Distinct()], live);
        if (harm is not null || contents.IsDamaged)
        {
            _harm ??= harm;
            await TellAsync(await context.SetAside.ChangeCauseAsync(file, SetAsideCauses.Unexplained));
            return;
        }

        var absences = lost.ConvertAll(message => live.Explain(message.Folder, message.Uid));
        absences.AddRange(contents.Scripts.Where(IsLost).Select(_ => live.OfScripts));
        if (absences.Count > 0)
        {
            await KeepAsync(file, IsLost, SetAsideCauses.Of(absences.Max()), stop);
        }

        if (isFreed)
        {
            await context.SetAside.DeleteAsync(file);
        }
        else
        {
            await TellAsync(await context.SetAside.ChangeCauseAsync(file, SetAsideCauses.Verified));
        }
    }

    // The live mailbox had all of this mail before the deletion, so its user can hardly have removed much of it.
    private string? FindHarm(List<LiveFolder> lacking, CopyComparison live)
    {
        if (lacking.Count > 0 && live.HasDamagedMail)
        {
            return $"{order.Live.Id} cannot read mail of {order.User}";
        }

        var suspects = lacking.Where(folder => !(order.IsInboxSeparate && folder.Name == MailboxName.Inbox));
        if (order.IsPurge && suspects.FirstOrDefault(folder => !folder.Messages.Values.Any(live.Has)) is { } emptied)
        {
            return $"{order.Live.Id} has none of the mail that {order.User} had in {PrintableText.Of(emptied.Name)}";
        }

        return null;
    }

    private async Task KeepAsync(SetAsideFile file, Func<UInt128, bool> isLost, string cause, CancellationToken stop)
    {
        bool IsKept(MailItem item) => item switch
        {
            MessageItem message => isLost(SavedContents.DigestOf(message)),
            ScriptsItem scripts => SavedContents.DigestsOf(scripts).Any(isLost),
            DamagedItem or ProblemItem => throw new IOException($"{file.Path} cannot be read any more"),
            _ => true,
        };

        var items = new FoundFile(file, Keeper: null, IsElsewhere: false).ReadAsync(stop).Where(IsKept);
        if (await new LocalSetAside(context).WriteAsync(file.User, file.Store, cause, items, stop) is { } rest)
        {
            await TellAsync(rest);
        }
    }

    private Task TellAsync(SetAsideFile file)
    {
        _staying.Add(file);
        return order.Notes.WriteLineAsync($"{LocalSetAside.Describe(file)}.");
    }
}
