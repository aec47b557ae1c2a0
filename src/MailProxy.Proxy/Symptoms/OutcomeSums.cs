namespace MailProxy.Proxy.Symptoms;

/// <summary>Counts the attempts of the last six minutes by listener, store, server and domain. It judges nothing. Thread-safe.</summary>
public sealed class OutcomeSums
{
    // A hoster has more domains. Only failures begin a further sum, and only up to twice as many.
    private const int MostSums = 5_000;

    // Of those with failures, and of those without, in one answer.
    private const int MostTold = 200;

    // By a seeded hash of the key, so that a success needs no string for its domain.
    private readonly ConcurrentDictionary<ulong, Counts> _sums = new();
    private readonly ulong _seed = StableHash.NewSeed();
    private int _count;
    private long _step;
    private volatile bool _hasLogin;

    /// <summary>Call this every 10 s, when the other proxies do.</summary>
    public void EndStep()
    {
        var step = Interlocked.Increment(ref _step);
        foreach (var (hash, counts) in _sums)
        {
            counts.EndStep();

            // A listener's sum also shows that somebody has succeeded there since the start.
            var isKept = step - counts.LastUsed <= OutcomeSum.Steps || counts is { Key.Scope: SumScope.Listener, HasSucceeded: true };
            if (!isKept && _sums.TryRemove(hash, out _))
            {
                Interlocked.Decrement(ref _count);
            }
        }
    }

    /// <summary>Of very many sums, those that were used last are returned.</summary>
    public List<OutcomeSum> Read()
    {
        var step = Volatile.Read(ref _step);
        return
        [
            .. _sums.Values.Where(counts => counts.HasFailures || counts.HasSucceeded)
                .OrderBy(counts => counts.Key.Scope).ThenByDescending(counts => counts.LastUsed)
                .GroupBy(counts => counts.HasFailures).SelectMany(same => same.Take(MostTold)).Select(counts => counts.Read(step)),
        ];
    }

    /// <summary>The listeners at which somebody has succeeded since the start.</summary>
    public List<string> WorkingListeners() =>
        [.. _sums.Values.Where(counts => counts is { Key.Scope: SumScope.Listener, HasSucceeded: true }).Select(counts => counts.Key.Name).Distinct()];

    internal void Add(in Attempt attempt)
    {
        if (attempt.Outcome is not { } code)
        {
            if (attempt.Kind == AttemptKind.Login && !_hasLogin)
            {
                _hasLogin = true;
            }

            Count(attempt, SumScope.Listener, Named(attempt.Listener), "", user: null);
            CountAtStore(attempt, user: null);
            return;
        }

        // An address counts once, because a load balancer's checks may come from one that many users have.
        if (ScopeAtListener(attempt, code) is { } scope)
        {
            var name = scope == SumScope.Listener ? attempt.Name : null;
            Count(attempt, scope, Named(attempt.Listener), "", name ?? (attempt.Client as IPEndPoint)?.Address.ToString() ?? "");
        }

        var mayBeServer = attempt is { Blame: Blame.Unknown, IsKnown: true, Kind: not AttemptKind.IncomingMail };
        if (code.Part is FaultyPart.Store or FaultyPart.Relay && (attempt.Blame == Blame.Server || mayBeServer))
        {
            var mailbox = code.Part == FaultyPart.Store ? attempt.Recipient : null;
            CountAtStore(attempt, mailbox ?? attempt.Name ?? "");
        }
    }

    // Returns null for what also happens while all users are served.
    private SumScope? ScopeAtListener(in Attempt attempt, OutcomeCode code)
    {
        if (code == OutcomeCodes.Of(ProxyFailure.ProxyHeaderMissing))
        {
            return SumScope.TrustedPeers;
        }

        // Brute force ends so all day. Only a proxy that has refused everybody may have a wrong directory.
        if (code.Part == FaultyPart.Account)
        {
            return _hasLogin ? null : SumScope.UnknownClients;
        }

        var isHealthy = code == OutcomeCodes.Of(ProxyFailure.ClientLeft) || code.Weight == OutcomeWeight.OnlyInCollapse;
        var isOfOneMailbox = attempt.Blame == Blame.Client && code.Part != FaultyPart.Client;
        var mayBeSpam = attempt.Kind == AttemptKind.IncomingMail
            && (code.Weight != OutcomeWeight.Everybody || code.Part == FaultyPart.Milter || attempt.Blame == Blame.Unknown);
        if (isHealthy || isOfOneMailbox || mayBeSpam)
        {
            return null;
        }

        var isOfSite = attempt.Blame == Blame.Server || code == OutcomeCodes.Of(ProxyFailure.DirectoryUnavailable);
        return attempt.IsKnown || isOfSite ? SumScope.Listener : SumScope.UnknownClients;
    }

    private void CountAtStore(in Attempt attempt, string? user)
    {
        if (string.IsNullOrEmpty(attempt.Store))
        {
            if (attempt.Kind == AttemptKind.SubmittedMail)
            {
                Count(attempt, SumScope.Store, Named(""), "", user);
            }

            return;
        }

        var store = Named(attempt.Store);
        Count(attempt, SumScope.Store, store, "", user);
        if (attempt.Server is { } server)
        {
            Count(attempt, SumScope.Server, store, server, user);
        }

        if (attempt.Domain is { IsEmpty: false } domain)
        {
            Count(attempt, SumScope.Domain, store, domain, user);
        }
    }

    private (string Text, ulong Hash) Named(string name) => (name, StableHash.Of(name, _seed));

    // The user is null for a success.
    private void Count(in Attempt attempt, SumScope scope, (string Text, ulong Hash) name, ReadOnlySpan<char> part, string? user)
    {
        var hash = name.Hash + ((ulong)scope << 4) + (ulong)attempt.Kind;
        hash = part.IsEmpty ? hash : StableHash.Of(part, hash);
        if (!_sums.TryGetValue(hash, out var counts))
        {
            var hasRoom = scope == SumScope.Listener || _count < (user is null ? MostSums : 2 * MostSums);
            counts = hasRoom ? Begin(hash, new(scope, attempt.Kind, name.Text, part.ToString())) : null;
        }

        // The names of two stores may differ only in case, which the hash ignores.
        if (counts?.Key.Name != name.Text)
        {
            return;
        }

        if (user is null)
        {
            counts.Succeeded(Volatile.Read(ref _step));
        }
        else
        {
            counts.Failed(attempt, user, Volatile.Read(ref _step));
        }
    }

    private Counts Begin(ulong hash, SumKey key)
    {
        var added = new Counts(key.Scope == SumScope.Domain ? key with { Part = key.Part.ToLowerInvariant() } : key);
        var counts = _sums.GetOrAdd(hash, added);
        Interlocked.Add(ref _count, counts == added ? 1 : 0);
        return counts;
    }

    private sealed class Counts(SumKey key)
    {
        private readonly Lock _gate = new();

        // The newest first.
        private readonly int[] _successes = new int[OutcomeSum.Steps];
        private readonly int[] _failures = new int[OutcomeSum.Steps];
        private int _newSuccesses;
        private int _newFailures;
        private DistinctUsers? _users;
        private OutcomeCode? _prevailing;
        private int _lead;
        private string _detail = "";

        public SumKey Key => key;

        public long LastUsed { get; private set; }

        public bool HasSucceeded { get; private set; }

        public bool HasFailures => _failures.AsSpan().ContainsAnyExcept(0);

        public void Succeeded(long step)
        {
            (LastUsed, HasSucceeded) = (step, true);
            Interlocked.Increment(ref _newSuccesses);
        }

        public void Failed(in Attempt attempt, string user, long step)
        {
            LastUsed = step;
            lock (_gate)
            {
                _newFailures++;
                (_users ??= new(OutcomeSum.MostUsers)).Add(user, step);

                // Boyer and Moore's majority vote. Its lead is limited, so that a new fault soon prevails.
                _prevailing = _lead == 0 ? attempt.Outcome : _prevailing;
                _lead = Math.Min(OutcomeSum.MostUsers, _lead + (_prevailing == attempt.Outcome ? 1 : -1));
                _detail = _prevailing == attempt.Outcome ? SymptomWatch.DetailOf(attempt) : _detail;
            }
        }

        public void EndStep()
        {
            lock (_gate)
            {
                Push(_successes, Interlocked.Exchange(ref _newSuccesses, 0));
                Push(_failures, _newFailures);
                _newFailures = 0;
            }
        }

        public OutcomeSum Read(long step)
        {
            lock (_gate)
            {
                var sum = new OutcomeSum(key, _successes.AsSpan().TrimEnd(0).ToArray(), _failures.AsSpan().TrimEnd(0).ToArray());
                return sum.Failures.Count == 0 ? sum : sum with
                {
                    Failure = new(_prevailing!.Name, _prevailing.Part, PrintableText.Of(_detail, 300)),
                    Users = _users!.Since(step - OutcomeSum.Steps).ToDictionary(user => user.Key, user => (int)Math.Max(0, step - 1 - user.Value)),
                };
            }
        }

        private static void Push(int[] steps, int newest)
        {
            steps.AsSpan(..^1).CopyTo(steps.AsSpan(1));
            steps[0] = newest;
        }
    }
}
