namespace MailProxy.Proxy.Accounts;

/// <summary>What the directory says now, without the cache, about users whom it has known.</summary>
/// <param name="Gone">The users whom it no longer has.</param>
/// <param name="Present">The users whom it still has.</param>
/// <param name="Unanswered">The number of users about whom it said nothing in time.</param>
internal sealed record UserSurvey(IReadOnlyList<GoneUser> Gone, IReadOnlyList<string> Present, int Unanswered)
{
    private const int AtOnce = 16;

    // At a small site, a few users are nearly everybody.
    private const int LeastOfSmallSite = 3;

    public static async Task<UserSurvey> TakeAsync(IUserDirectory directory, IReadOnlyList<SampledUser> users, CancellationToken limit)
    {
        var answers = new ConcurrentDictionary<string, LookupOutcome>();
        var asking = Parallel.ForEachAsync(
            users, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = limit },
            async (user, cancel) => answers[user.Name] = await AskAsync(directory, user, cancel));
        await asking.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var told = answers.ToArray();
        var present = told.Where(one => one.Value == LookupOutcome.Found).Select(one => one.Key).ToList();
        var gone = told.Where(one => one.Value is LookupOutcome.NoSuchUser or LookupOutcome.NotOurDomain)
            .Select(one => new GoneUser(one.Key, one.Value == LookupOutcome.NotOurDomain))
            .OrderBy(user => user.Name, StringComparer.Ordinal).ToList();
        return new(gone, present, users.Count - present.Count - gone.Count);
    }

    /// <summary>True if more users are gone than an operator closes in one go.</summary>
    /// <param name="many">See <see cref="WatchOptions.LostUsers"/>.</param>
    public bool ShowsLoss(int many)
    {
        var gone = Gone.Count - UsersOfClosedDomain();
        return gone >= many || (gone >= LeastOfSmallSite && gone > 3 * Present.Count);
    }

    // One domain without any user counts as closed if the directory has given it up, or if most users are in others.
    private int UsersOfClosedDomain()
    {
        if (Present.Count == 0)
        {
            return 0;
        }

        var living = Present.Select(SampledUser.DomainOf).ToHashSet();
        return Gone.GroupBy(user => SampledUser.DomainOf(user.Name))
            .Where(domain => !living.Contains(domain.Key))
            .Where(domain => domain.All(user => user.IsDomainGone) || domain.Count() <= Present.Count)
            .Select(domain => domain.Count()).DefaultIfEmpty().Max();
    }

    private static async Task<LookupOutcome> AskAsync(IUserDirectory directory, SampledUser user, CancellationToken limit)
    {
        var found = directory is IDirectoryProvider provider
            ? await provider.LookUpAfreshAsync(user.Name, limit)
            : await directory.LookUpAsync(user.Name, limit);
        if (user.IsAddress || found.Outcome is LookupOutcome.Found or LookupOutcome.TemporarilyUnavailable)
        {
            return found.Outcome;
        }

        // A directory of tokens cannot say whether an account exists.
        if ((directory.Takes & CredentialKinds.Passwords) == 0)
        {
            return LookupOutcome.Found;
        }

        return (await directory.InspectAsync(user.Name, "imap", limit)).Outcome switch
        {
            AuthenticationOutcome.NoSuchUser => found.Outcome,
            AuthenticationOutcome.TemporarilyUnavailable => LookupOutcome.TemporarilyUnavailable,
            _ => LookupOutcome.Found,
        };
    }
}

/// <param name="IsDomainGone">True if the directory no longer has the user's domain either.</param>
internal sealed record GoneUser(string Name, bool IsDomainGone);
