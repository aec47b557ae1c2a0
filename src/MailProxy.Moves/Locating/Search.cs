namespace MailProxy.Moves.Locating;

/// <summary>
/// Runs <c>mailproxy locate --all</c>. The lists are old by the time that they are compared, so each user who looks wrong
/// is looked at again by the <see cref="Locator"/>. Only that second look is reported, and only it leads to a pin.
/// </summary>
/// <param name="tell">Gets the progress, and each user who is not right or was pinned.</param>
internal sealed class Search(MoveContext context, Locator locator, SearchOptions options, Action<MoveLine> tell)
{
    private const int BatchUsers = 500;
    private const int AtOnce = 8;

    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(5);

    private readonly SearchTally _tally = new(context.Time);
    private readonly List<StoreList> _lists =
        [.. context.Router.Stores.Where(StoreKinds.HasMailboxes).Select(store => new StoreList(context, store))];

    // A Dovecot may list a user by another name than the directory. Such names are judged last, when these are known.
    private readonly List<ListedUser> _strangers = [];
    private readonly HashSet<string> _otherNames = [];
    private long _told = context.Time.GetTimestamp();

    public async Task<SearchEnd> RunAsync(CancellationToken stop)
    {
        var rewind = await context.Routes.Searches.ReadRewindAsync(stop);
        var blindSpots = await locator.FindBlindSpotsAsync(stop);
        await Task.WhenAll(_lists.Select(list => list.PeekAsync(stop).AsTask()));
        var needsDirectory = _lists.Exists(list => StoreKinds.Of(list.Store) != StoreKind.Reference);
        var everybody = needsDirectory ? await context.ListDirectoryAsync(stop) : [];
        var size = options.Rate == 0 ? BatchUsers : Math.Min(BatchUsers, options.Rate);
        await foreach (var batch in NameMerge.ReadAsync(_lists, everybody ?? [], stop).Chunk(size).WithCancellation(stop))
        {
            await Parallel.ForEachAsync(batch, Limited(stop), RouteAsync);
            _strangers.AddRange(batch.Where(IsStranger));
            await JudgeAsync([.. batch.Where(user => !IsStranger(user))], stop);
        }

        foreach (var batch in _strangers.Where(user => !_otherNames.Contains(user.Name)).Chunk(size))
        {
            await JudgeAsync(batch, stop);
        }

        var earlier = options.AcceptsLoss ? null : (await context.Routes.Searches.ReadAsync(stop))?.Result.Mail;
        var mail = _tally.CountMail(earlier ?? new Dictionary<string, Room.MailCount>());
        var end = _tally.End([.. blindSpots.Unmerged.Values, .. GapsOf(isEverybodyListed: everybody is not null)]);
        return end with
        {
            Done = end.Done && mail.Values.All(count => count.BeforeLoss is null),
            Mail = mail,
            Notes = blindSpots.LeftOut.Count == 0 ? null : blindSpots.LeftOutNotes,
            HasSilentStore = _lists.Exists(list => list.Silence is { CannotBeAsked: false }),
            Rewind = rewind?.Index ?? 0,
        };
    }

    private static ParallelOptions Limited(CancellationToken stop) => new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = stop };

    private static bool IsStranger(ListedUser user) => user is { Known: null, Answers.Count: 0 };

    private async ValueTask RouteAsync(ListedUser user, CancellationToken stop)
    {
        user.Known = await context.RereadAsync(user.Name, stop);
        user.Route = user.Known is null ? null : context.Router.Route(user.Name, user.Known.Home).StoreId;
    }

    private async Task JudgeAsync(ListedUser[] users, CancellationToken stop)
    {
        foreach (var list in _lists.Where(list => !list.TellsMail && list.Silence is null))
        {
            await AskAsync(list, users, stop);
        }

        var silent = _lists.Select(list => list.Silence).OfType<StoreMail>().ToList();
        await Parallel.ForEachAsync(users, Limited(stop), (user, cancel) => JudgeAsync(user, silent, cancel));
        await PaceAsync(stop);
    }

    private async Task AskAsync(StoreList list, ListedUser[] users, CancellationToken stop)
    {
        var asked = (
            from user in users
            let look = locator.LookFor(user.Name, user.Known, list.Store.Id, user.Route) with { IsRough = true, Server = PinnedServerOf(user, list) }
            where user.ToAsk.Contains(list) || user.Route == list.Store.Id || (user.Known is not null && list.MayHave(look))
            select (User: user, Look: look)).ToList();
        if (asked.Count == 0)
        {
            return;
        }

        var answers = await context.CopiesAt(list.Store).LookAsync(asked.ConvertAll(one => one.Look), stop);
        foreach (var ((user, look), answer) in asked.Zip(answers))
        {
            // A userdb also lists the system's accounts, whose mail Dovecot refuses to open.
            if (!answer.HasNothing && (user.Known is not null || answer.Doubt is null))
            {
                user.Answers.Add(answer);
                NoteOtherNames(user, look);
            }
        }

        // A store that hangs would cost its time limit for each batch.
        if (answers.All(answer => answer is { Doubt: not null, CannotBeAsked: false }) && asked.Count(one => one.User.Known is not null) >= AtOnce)
        {
            list.Silence = answers[0];
        }
    }

    private string? PinnedServerOf(ListedUser user, StoreList list) =>
        user.Route == list.Store.Id && context.Router.Route(user.Name, user.Known?.Home) is { IsPinnedToServer: true } route ? route.Store?.Server : null;

    private void NoteOtherNames(ListedUser user, Look look)
    {
        if (user.Known is not null)
        {
            _otherNames.UnionWith(new[] { look.Login, look.Login.Split('@')[0] }.Where(name => name != user.Name));
        }
    }

    private async ValueTask JudgeAsync(ListedUser user, List<StoreMail> silent, CancellationToken stop)
    {
        List<StoreMail> answers = [.. silent, .. user.Answers.Where(answer => !silent.Exists(store => store.Store == answer.Store))];
        if (user.Route is { } route && context.NodeOf(route) is null)
        {
            answers.Add(Locator.NotRegistered(route));
        }

        if (user.Known is null && !answers.Exists(answer => answer.HasMail))
        {
            return;
        }

        var blindSpots = await locator.FindBlindSpotsAsync(stop);
        var location = new Sighting(user.Name, user.Route, answers) { IsInDirectory = user.Known is not null, BlindSpots = blindSpots }.Judge();
        if (location.HasFault)
        {
            location = await locator.LocateAsync(user.Name, answers, options.Pins, stop);
        }

        _tally.Add(location);
        if (location is { HasFault: true } or { Pinned: not null } or { Verdict: LocateVerdict.Moving })
        {
            tell(location);
        }
    }

    private async Task PaceAsync(CancellationToken stop)
    {
        if (context.Time.GetElapsedTime(_told) >= ProgressEvery)
        {
            _told = context.Time.GetTimestamp();
            tell(_tally.Progress);
        }

        var progress = _tally.Progress;
        var ahead = options.Rate == 0 ? 0 : ((double)progress.Users / options.Rate) - progress.Seconds;
        if (ahead > 0)
        {
            await Task.Delay(TimeSpan.FromSeconds(ahead), context.Time, stop);
        }
    }

    private List<string> GapsOf(bool isEverybodyListed) =>
    [
        .. _lists.Select(list => list.Silence?.Doubt).OfType<string>(),
        .. _lists.Where(list => !list.IsComplete && !isEverybodyListed).Select(
            list => $"Neither {list.Store.Id} nor the directory lists all users, so users with mail only there may be missing (docs/directory.md)."),
    ];
}

/// <param name="Rate">The most users a second, or 0 for no limit.</param>
/// <param name="AcceptsLoss">True not to compare the stores' mail with what they had before.</param>
internal sealed record SearchOptions(bool Pins, int Rate, bool AcceptsLoss = false);
