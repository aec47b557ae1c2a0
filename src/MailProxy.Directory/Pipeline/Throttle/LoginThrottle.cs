using MailProxy.Directory.Redis;

namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// Slows down password guessing without disturbing the real users. Each new wrong password raises three counts: one for the user at this IP address, one for
/// the IP address, and one for the user. If the user has recently logged in from this IP address, only the first count can delay a login. Once a count is over
/// its limit, logins are checked one at a time, even if many arrive at once. The nodes can share their counts in Redis. If Redis cannot be reached, each node
/// uses its own counts.
/// </summary>
internal sealed class LoginThrottle(ThrottleOptions options, TimeProvider time, Random random, RedisThrottle? shared = null)
{
    // A wrong token is counted under a made-up name that begins with this character. No real user's name can contain the character.
    private const char TokenMark = '\u0001';

    // The shortest and the longest pause, in seconds, of an attempt that waits for running ones. Most directories answer within the shortest.
    private const double ShortestPause = 0.05;
    private const double LongestPause = 1;

    private readonly ThrottleLimits _limits = new(options);
    private readonly Chance _chance = new(random);
    private readonly ConcurrentLru<VisitorKey, Visitor> _known = new(Environment.ProcessorCount, options.Capacity, VisitorKey.Comparer);
    private readonly ConcurrentLru<VisitorKey, Visitor> _strangers = new(Environment.ProcessorCount, options.Capacity, VisitorKey.Comparer);
    private readonly ConcurrentLru<ClientPrefix, AddressRecord> _addresses =
        new(Environment.ProcessorCount, options.Capacity, EqualityComparer<ClientPrefix>.Default);
    private readonly ConcurrentLru<string, UserRecord> _users = new(Environment.ProcessorCount, options.Capacity, StringComparer.OrdinalIgnoreCase);
    private readonly ThrottledLogins _held = new(options, time);
    private readonly byte[] _hashKey = RandomNumberGenerator.GetBytes(32);
    private int _waiting;

    public ThrottledAttempt Begin(AuthenticationRequest request)
    {
        var address = ClientPrefix.Of(request.Client);
        var guess = request.Proof?.Mark ?? request.Secret.Octets;
        var isToken = request.Kind == CredentialKinds.Tokens;

        // A token may come without a user name, so wrong tokens are not counted for a user. Each token has its own count.
        var name = OneForm(SharedMailboxName.Of(request.AuthenticationId)?.Account ?? request.AuthenticationId);
        var who = isToken ? $"{TokenMark}{HashOf(guess):x}" : name;
        var key = new VisitorKey(address.GetValueOrDefault(), who);
        var weight = request.Proof is null ? 1 : ThrottleLimits.OfAProof;
        return new ThrottledAttempt(
            key, name, guess, address is not null, weight, isToken, isToken ? null : shared?.Begin(key, address is not null, guess, weight));
    }

    /// <summary>Waits until the attempt may be made. The caller must call <see cref="Leave"/> when the attempt ends.</summary>
    public ValueTask<ThrottleEntry> EnterAsync(ThrottledAttempt attempt, CancellationToken cancellationToken)
    {
        var entering = TryEnterAsync(attempt, cancellationToken);
        if (!entering.IsCompletedSuccessfully)
        {
            return EnterPatientlyAsync(attempt, entering, cancellationToken);
        }

        var entry = entering.Result;
        return entry.Refusal == ThrottleRefusal.Busy ? EnterPatientlyAsync(attempt, new(entry), cancellationToken) : new(entry);
    }

    public static void Leave(ThrottledAttempt attempt, ThrottleEntry entry)
    {
        entry.Visitor?.Leave(attempt.Mark, entry.IsQueued);
        entry.Address?.Leave();
        entry.User?.Leave(attempt.Mark);
    }

    public bool IsKnown(ThrottledAttempt attempt) => Known(attempt, Now) is not null;

    public void Failed(ThrottledAttempt attempt)
    {
        attempt.Shared?.Failed();
        var now = Now;
        var known = Known(attempt, now);
        if (!(known ?? StrangerAt(attempt.Key)).Failed(now, HashOf(attempt.Guess), attempt.Weight, _limits))
        {
            return;
        }

        if (attempt.HasAddress)
        {
            AddressOf(attempt).Failed(now, _limits);
        }

        if (known is null && !attempt.IsToken)
        {
            UserOf(attempt).Count(now, 1, _limits);
        }
    }

    public void CameIn(ThrottledAttempt attempt, string user)
    {
        attempt.Shared?.CameIn();
        if (!attempt.HasAddress)
        {
            return;
        }

        var now = Now;
        if (Known(attempt, now) is { } known)
        {
            if (known.CameIn(now) is > 0 and var mistyped)
            {
                AddressOf(attempt).CameIn(now, mistyped, isNew: false, _limits);
            }

            return;
        }

        var visitor = _strangers.TryRemove(attempt.Key, out var stranger) ? stranger : new Visitor();
        var own = visitor.CameIn(now);
        _known.AddOrUpdate(attempt.Key, visitor);
        if (attempt.IsToken)
        {
            var byName = new Visitor();
            byName.CameIn(now);
            _known.AddOrUpdate(attempt.Key with { User = user }, byName);
        }
        else if (own > 0)
        {
            UserOf(attempt).Count(now, -own, _limits);
        }

        AddressOf(attempt).CameIn(now, own, isNew: true, _limits);
    }

    /// <summary>
    /// Forgets the wrong passwords that were counted for a user or an IP address. Returns the number of records that were deleted on this node.
    /// </summary>
    public async Task<int> UnblockAsync(string? user, IPAddress? client)
    {
        var forgotten = 0;
        if (user is not null)
        {
            // Many users log in without their domain, so the counts for "alice@example.org" and for "alice" are both deleted.
            user = OneForm(user);
            var isMeant = new[] { user, user[..Math.Max(0, user.LastIndexOf('@'))] }.Where(name => name.Length > 0).ToHashSet(StringComparer.OrdinalIgnoreCase);
            foreach (var name in isMeant)
            {
                forgotten += _users.TryRemove(name) ? 1 : 0;
                await (shared?.PardonAsync(name) ?? Task.CompletedTask);
            }

            forgotten += Pardon(key => isMeant.Contains(key.User));
            _held.Forget(key => isMeant.Contains(key.User));
        }

        if (client is not null && ClientPrefix.Of(new IPEndPoint(client, 0)) is { } address)
        {
            forgotten += _addresses.TryGet(address, out var record) && record.Pardon(Now, _limits) ? 1 : 0;
            await (shared?.PardonAsync(address) ?? Task.CompletedTask);
            forgotten += Pardon(key => key.Address == address);
            _held.Forget(key => key.Address == address);
        }

        return forgotten;
    }

    public void Refused(ThrottledAttempt attempt, ThrottleRefusal refusal) => _held.Add(attempt, refusal, TimeSpan.Zero);

    public IReadOnlyList<HeldBack> HeldBack(Func<string, bool> isMeant) => _held.Of(isMeant);

    /// <summary>
    /// Returns true if password guessing from this attempt's address should be logged. The result is rate-limited, so that the log is not flooded.
    /// </summary>
    public bool IsToBeTold(ThrottledAttempt attempt) => AddressOf(attempt).IsToBeTold(Now, _limits);

    // Returns the name with its domain in ASCII. An international domain can be written in Unicode or in ASCII, and both forms must count as the same user.
    private static string OneForm(string name) =>
        Ascii.IsValid(name) || name.LastIndexOf('@') is not (>= 0 and var at)
            ? name : name[..(at + 1)] + DomainForms.ToAscii(name[(at + 1)..].ToLowerInvariant());

    private double Now => time.GetTimestamp() / (double)time.TimestampFrequency;

    private async ValueTask<ThrottleEntry> EnterPatientlyAsync(ThrottledAttempt attempt, ValueTask<ThrottleEntry> first, CancellationToken cancellationToken)
    {
        var begun = Now;
        var entry = await first;
        while (entry.Refusal == ThrottleRefusal.Busy && Now - begun <= _limits.Patience)
        {
            // The pauses grow, so that thousands of waiting attempts cost little.
            var pause = Math.Clamp((Now - begun) * _chance.Next() / 2, ShortestPause, LongestPause);
            await Task.Delay(TimeSpan.FromSeconds(pause), time, cancellationToken);
            entry = await TryEnterAsync(attempt, cancellationToken);
        }

        return entry;
    }

    private ValueTask<ThrottleEntry> TryEnterAsync(ThrottledAttempt attempt, CancellationToken cancellationToken) =>
        attempt.Shared is null ? EnterHereAsync(attempt, cancellationToken) : EnterAmongAllAsync(attempt, cancellationToken);

    private ValueTask<ThrottleEntry> EnterHereAsync(ThrottledAttempt attempt, CancellationToken cancellationToken) =>
        Known(attempt, Now) is { } known ? EnterKnownAsync(attempt, known, cancellationToken) : EnterNewAsync(attempt, cancellationToken);

    private async ValueTask<ThrottleEntry> EnterAmongAllAsync(ThrottledAttempt attempt, CancellationToken cancellationToken)
    {
        // This node tells Redis whether the user has logged in from this address before, because Redis may have lost its data in a restart.
        var turn = await attempt.Shared!.TakeTurnAsync(Known(attempt, Now) is not null, _chance.Next());
        if (!turn.IsKnown)
        {
            return await EnterHereAsync(attempt, cancellationToken);
        }

        if (turn.Wait > TimeSpan.Zero && !await SitOutAsync(attempt, turn.Wait.TotalSeconds, cancellationToken))
        {
            return new ThrottleEntry(ThrottleRefusal.Crowded);
        }

        return new ThrottleEntry(turn.Refusal);
    }

    private ValueTask<ThrottleEntry> EnterKnownAsync(ThrottledAttempt attempt, Visitor known, CancellationToken cancellationToken)
    {
        if (attempt.IsToken)
        {
            return default;
        }

        var hash = known.IsSuspect ? HashOf(attempt.Guess) : 0;
        return known.Enter(Now, hash, attempt, isKnown: true, _limits, _chance, out var isBusy) is not { } wait
            ? ValueTask.FromResult(new ThrottleEntry(isBusy ? ThrottleRefusal.Busy : ThrottleRefusal.Visitor))
            : SettleAsync(attempt, new ThrottleEntry(ThrottleRefusal.None, known, IsQueued: wait > 0), wait, cancellationToken);
    }

    private async ValueTask<ThrottleEntry> EnterNewAsync(ThrottledAttempt attempt, CancellationToken cancellationToken)
    {
        var now = Now;
        var address = attempt.HasAddress ? AddressOf(attempt) : null;
        if (_strangers.TryGet(attempt.Key, out var visitor) && !attempt.IsToken && visitor.TryJoin(attempt.Mark))
        {
            return new ThrottleEntry(ThrottleRefusal.None, visitor);
        }

        var hash = visitor is { IsSuspect: true } ? HashOf(attempt.Guess) : 0;
        if (visitor?.IsWrong(hash) == true && address?.IsGuessing(now, _limits) != true)
        {
            return default;
        }

        var wait = 0.0;
        if (address?.Enter(now, _limits, _chance, out wait) is { } refusal and not ThrottleRefusal.None)
        {
            return new ThrottleEntry(refusal);
        }

        var entry = new ThrottleEntry(ThrottleRefusal.None, null, address);
        if (attempt.IsToken)
        {
            return await SettleAsync(attempt, entry, wait, cancellationToken);
        }

        visitor ??= StrangerAt(attempt.Key);
        if (visitor.Enter(now, hash, attempt, isKnown: false, _limits, _chance, out var isBusy) is not { } turn)
        {
            Leave(attempt, entry);
            return new ThrottleEntry(isBusy ? ThrottleRefusal.Busy : ThrottleRefusal.Visitor);
        }

        entry = entry with { Visitor = visitor, IsQueued = turn > 0 };
        var user = UserOf(attempt);
        var isNew = visitor.IsNew(hash, attempt.IsProof) && address?.IsBad(now, _limits) != true;
        if (user.Enter(now, attempt, isNew, _limits, _chance, out isBusy) is not { } later)
        {
            Leave(attempt, entry);
            if (isBusy)
            {
                return new ThrottleEntry(ThrottleRefusal.Busy);
            }

            visitor.TurnedAway(HashOf(attempt.Guess));
            return new ThrottleEntry(ThrottleRefusal.User);
        }

        if (turn == 0 && later == 0)
        {
            return await SettleAsync(attempt, entry with { User = user }, wait, cancellationToken);
        }

        // An attempt that waits does not count as running, because it must not block the attempts of others.
        user.Leave(attempt.Mark);
        address?.Leave();
        if (turn == 0)
        {
            visitor.Queue(attempt.Mark);
        }

        return await SettleAsync(
            attempt, new ThrottleEntry(ThrottleRefusal.None, visitor, IsQueued: true), Math.Max(wait, Math.Max(turn, later)), cancellationToken);
    }

    private ValueTask<ThrottleEntry> SettleAsync(ThrottledAttempt attempt, ThrottleEntry entry, double wait, CancellationToken cancellationToken)
    {
        return wait == 0 ? ValueTask.FromResult(entry) : WaitAsync();

        async ValueTask<ThrottleEntry> WaitAsync()
        {
            var isDone = false;
            try
            {
                isDone = await SitOutAsync(attempt, wait, cancellationToken);
                return isDone ? entry : new ThrottleEntry(ThrottleRefusal.Crowded);
            }
            finally
            {
                if (!isDone)
                {
                    Leave(attempt, entry);
                }
            }
        }
    }

    private async ValueTask<bool> SitOutAsync(ThrottledAttempt attempt, double seconds, CancellationToken cancellationToken)
    {
        _held.Add(attempt, ThrottleRefusal.None, TimeSpan.FromSeconds(seconds));
        try
        {
            if (Interlocked.Increment(ref _waiting) > options.Waiting)
            {
                return false;
            }

            await Task.Delay(TimeSpan.FromSeconds(seconds), time, cancellationToken);
            return true;
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    // Returns the user's record if the user has recently logged in from this address. For a login with a token, the record is looked up by the token and then
    // by the user's name. Clients get a new token every hour, so the earlier login may have used another token.
    private Visitor? Known(ThrottledAttempt attempt, double now) =>
        attempt.HasAddress
        && ((_known.TryGet(attempt.Key, out var visitor) && visitor.IsKnown(now, _limits))
            || (attempt.IsToken && _known.TryGet(attempt.Key with { User = attempt.User }, out visitor) && visitor.IsKnown(now, _limits)))
            ? visitor
            : null;

    private Visitor StrangerAt(VisitorKey key) => _strangers.GetOrAdd(key, static _ => new Visitor());

    private AddressRecord AddressOf(ThrottledAttempt attempt) => _addresses.GetOrAdd(attempt.Key.Address, static _ => new AddressRecord());

    private UserRecord UserOf(ThrottledAttempt attempt) => _users.GetOrAdd(attempt.User, static _ => new UserRecord());

    private int Pardon(Func<VisitorKey, bool> isMeant) =>
        _strangers.Concat(_known).Where(entry => isMeant(entry.Key)).Count(entry => entry.Value.Pardon(Now, _limits));

    private ulong HashOf(ReadOnlyMemory<byte> guess)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_hashKey, guess.Span, hash);

        // The hash is never 0, because 0 stands for a hash that was not computed.
        return Math.Max(1, BitConverter.ToUInt64(hash));
    }
}
