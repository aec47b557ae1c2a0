using MailProxy.Proxy.Accounts;

namespace MailProxy.Proxy.Traffic;

/// <summary>
/// Keeps a few names of each domain, to find one whose known users have all left the directory. Such a domain may be too small for
/// any share, and its mail bounces. Thread-safe.
/// </summary>
public sealed class DomainUsers(TimeProvider time)
{
    private const int MostDomains = 20_000;
    private const int MostNames = 8;

    // The directory is asked about so many domains at a time.
    private const int MostAsked = 5;

    private static readonly TimeSpan Lately = TimeSpan.FromMinutes(15);

    // By a seeded hash of the name, which takes a third of the time of a comparison without case.
    private readonly ConcurrentDictionary<ulong, Domain> _domains = new();
    private readonly ulong _seed = StableHash.NewSeed();
    private int _count;

    /// <summary>Asks the directory about the domains in which known users were refused lately. What it leaves open is no loss.</summary>
    public async Task<List<LostDomain>> FindLostAsync(IUserDirectory directory, CancellationToken limit)
    {
        var since = (time.GetUtcNow() - Lately).UtcTicks;
        var suspects = _domains.Values.Where(domain => domain.RefusedSince(since).Count > 0 && domain.IsInDoubt)
            .OrderByDescending(domain => domain.IsLost).ThenBy(domain => domain.AskedAt).Take(MostAsked).ToList();
        var lost = new List<LostDomain>();
        foreach (var domain in suspects)
        {
            (domain.AskedAt, domain.IsInDoubt) = (time.GetTimestamp(), false);
            var served = domain.Served;
            var names = served.Union(domain.RefusedSince(since), StringComparer.OrdinalIgnoreCase);
            var survey = await UserSurvey.TakeAsync(directory, [.. names.Select(user => new SampledUser(user, IsAddress: false))], limit);

            // After a start, the clients of a few closed accounts may be the first to come.
            var least = served.Count > 0 ? FailedUsers.Several : FailedUsers.Many;
            var isListed = survey.Gone.Any(user => !user.IsDomainGone);
            domain.IsLost = isListed && survey is { Present.Count: 0, Unanswered: 0 } && survey.Gone.Count >= least;
            domain.IsInDoubt |= domain.IsLost || survey.Unanswered > 0;
            if (domain.IsLost)
            {
                lost.Add(new(domain.Name, survey.Gone.Count, survey.Gone[0].Name));
            }
        }

        return lost;
    }

    internal void Add(in Attempt attempt)
    {
        var name = attempt.Kind switch
        {
            AttemptKind.Login => attempt.Name,
            AttemptKind.IncomingMail => attempt.Recipient,
            _ => null,
        };
        var isRefused = attempt.Outcome is { } code
            && (code == OutcomeCodes.Of(ProxyFailure.BadCredentials) || code == OutcomeCodes.Of(ProxyFailure.NoSuchUser)) && attempt.IsKnown;
        if (name is null || (attempt.Outcome is not null && !isRefused) || DomainOf(name) is not { } domain)
        {
            return;
        }

        if (isRefused)
        {
            domain.Refuse(name, time.GetUtcNow().UtcTicks);
        }
        else
        {
            domain.Serve(name);
        }
    }

    private Domain? DomainOf(string address)
    {
        var name = address.AsSpan(address.LastIndexOf('@') + 1);
        if (name.Length == address.Length)
        {
            return null;
        }

        var hash = StableHash.Of(name, _seed);
        if (_domains.TryGetValue(hash, out var domain) || _count >= MostDomains)
        {
            return domain;
        }

        Interlocked.Increment(ref _count);
        return _domains.GetOrAdd(hash, new Domain(name.ToString().ToLowerInvariant()));
    }

    private sealed class Domain(string domainName)
    {
        // Without a lock: if two threads write at once, one name is missing.
        private readonly string?[] _served = new string?[MostNames];
        private uint _last;
        private DistinctUsers? _refused;

        public string Name => domainName;

        public List<string> Served => [.. _served.OfType<string>()];

        /// <summary>False if the directory has had one of the users since the last refusal.</summary>
        public bool IsInDoubt { get; set; }

        public bool IsLost { get; set; }

        public long AskedAt { get; set; }

        public List<string> RefusedSince(long at) => _refused?.Since(at).ConvertAll(user => user.Key) ?? [];

        public void Serve(string name)
        {
            if (Array.IndexOf(_served, name) < 0)
            {
                _served[++_last % MostNames] = name;
            }
        }

        public void Refuse(string name, long at)
        {
            (_refused ??= new(MostNames)).Add(name, at);
            IsInDoubt = true;
        }
    }
}

/// <param name="Users">How many the directory was asked about. It has none of them.</param>
public sealed record LostDomain(string Name, int Users, string Example);
