namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>
/// Caches a provider's answers for a short time. If several clients send the same request at the same time, the provider gets it only once. While the provider
/// is down, its last positive answers are used. Temporary faults are never cached.
/// </summary>
internal sealed class CachingDirectory : DelegatingDirectory
{
    private readonly DirectoryCacheOptions _options;
    private readonly TimeProvider _time;
    private readonly DirectoryMetrics _metrics;
    private readonly AnswerCache<VerdictKey, AuthenticationResult> _verdicts;
    private readonly AnswerCache<AddressKey, LookupResult> _addresses;
    private readonly GroupVariants _variants;
    private readonly RefusedUsers _refused;
    private readonly RequestCoalescer<VerdictKey, AuthenticationResult> _logins = new();
    private readonly RequestCoalescer<AddressKey, LookupResult> _lookups = new();

    // The cache stores hashes of passwords, made with this key. Only this process knows the key, so nobody else can use a copy of the cache.
    private readonly byte[] _hashKey = RandomNumberGenerator.GetBytes(32);
    private readonly Lock _gate = new();
    private volatile Forgetting _forgetting = new(_ => false);

    /// <param name="provider">
    /// The provider whose answers are cached. The provider must not be started yet. The provider is disposed together with this object.
    /// </param>
    public CachingDirectory(string name, IDirectoryProvider provider, DirectoryCacheOptions options, TimeProvider time)
        : base(provider)
    {
        (_options, _time) = (options, time);
        _metrics = new DirectoryMetrics(name);
        _verdicts = new(options, EqualityComparer<VerdictKey>.Default, time);
        _addresses = new(options, EqualityComparer<AddressKey>.Default, time);
        _variants = new(_addresses, options.Capacity);
        _refused = new(options, _hashKey, time);
    }

    /// <summary>
    /// The reason why this node is not ready, or null. While the directory is down, the node stays ready as long as the cache can answer logins. Sending
    /// clients to other nodes would not help, because the directory is down for them too.
    /// </summary>
    public override string? Unreadiness => ServesLastGood ? null : Inner.Unreadiness;

    public override string? Notice => ServesLastGood
        ? $"{Inner.Unreadiness}; users who logged in at this node before can log in, by cached answers up to {_options.LastGood:c} old"
        : Inner.Notice;

    private bool ServesLastGood => _options.LastGood > TimeSpan.Zero && Inner.Unreadiness is not null && _verdicts.HasGood;

    public override ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Trace is not null)
        {
            return Inner.AuthenticateAsync(request, cancellationToken);
        }

        if (request.Proof is not null)
        {
            // With SCRAM, CRAM-MD5 and APOP, the client sends a different proof of its password at each login, so the cache cannot have an answer for it.
            return new(TimedAsync(request, cancellationToken));
        }

        var key = VerdictKey.Of(_hashKey, request, Inner.DecidesBy, Inner.Version);
        if (_verdicts.TryGetFresh(key, out var known) && !_refused.Overrules(known, request))
        {
            _metrics.Asked("hit");
            return ValueTask.FromResult(known.Answer);
        }

        // This check runs on one client's session, so nobody can share it, and it must not outlive the call.
        if (request.StoreLogin is not null && Inner is Providers.Stores.StoreUserDirectory)
        {
            _metrics.Asked("miss");
            return new(OrLastGoodAsync(key, request, AskAsync((this, key, request), cancellationToken)));
        }

        var asking = _logins.AskAsync(key, AskAsync, (this, key, request), out var joined, cancellationToken);
        _metrics.Asked(joined ? "joined" : "miss");
        return new(OrLastGoodAsync(key, request, asking));
    }

    /// <summary>Always asks the provider for the user's salt. With an old salt from the cache, logins would fail after a change of the password.</summary>
    public override async ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken)
    {
        var began = _time.GetTimestamp();
        var result = await Inner.ChallengeAsync(request, cancellationToken);
        _metrics.Answered("challenge", result.Outcome.ToString(), _time.GetElapsedTime(began));
        return result;
    }

    public override ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        var key = new AddressKey(address, Inner.Version);
        if (_addresses.TryGetFresh(key, out var known))
        {
            _metrics.Asked("hit");
            return ValueTask.FromResult(known.Answer);
        }

        var asking = _lookups.AskAsync(key, AskAsync, (this, key), out var joined, cancellationToken);
        _metrics.Asked(joined ? "joined" : "miss");
        return new(OrLastGoodAsync(key, asking));
    }

    /// <summary>Deletes the cached answers about this user. Refusals of unknown names stay in the cache, but expire within seconds.</summary>
    public override int Forget(string user)
    {
        // An international domain can be written in Unicode or in ASCII, so names are compared in one form.
        var name = AddressName.Parse(user, null)?.ToString() ?? user;
        bool IsName(string other) => other.Equals(user, StringComparison.OrdinalIgnoreCase) || other.Equals(name, StringComparison.OrdinalIgnoreCase)
            || (!Ascii.IsValid(other) && AddressName.Parse(other, null)?.ToString() == name);
        bool IsMeant(DirectoryUser? one) => one is not null && IsName(one.Name);
        return _verdicts.Forget((_, result) => IsMeant(result.User) || IsMeant(result.Actor) || IsName(result.RefusedName ?? ""))
            + _addresses.Forget((key, result) => IsName(key.Address) || result.Users.Any(IsMeant))
            + Inner.Forget(user);
    }

    public override void ForgetWhere(Func<DirectoryUser, bool> isMeant)
    {
        lock (_gate)
        {
            _forgetting = _forgetting.Then(isMeant);
        }

        _verdicts.Forget((_, result) => result.User is { } user && isMeant(user));
        _addresses.Forget((_, result) => result.Users.Any(isMeant));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _metrics.Dispose();
    }

    private static async Task<AuthenticationResult> AskAsync(
        (CachingDirectory Self, VerdictKey Key, AuthenticationRequest Request) question, CancellationToken cancellationToken)
    {
        var (self, key, request) = question;
        var (began, known) = (self._time.GetTimestamp(), self._forgetting);

        // The request gets its own copy of the password, because several clients may wait for its answer. If the first client disconnects, its password is
        // wiped from memory, but the request must go on for the other clients.
        using var secret = new Secret(request.Secret.Octets.ToArray());
        request = request with { Secret = secret };
        var result = await self.Inner.AuthenticateAsync(request, cancellationToken);
        self._refused.Note(request, result);
        self._metrics.Answered("authenticate", result.Outcome.ToString(), self._time.GetElapsedTime(began));
        if (result.Outcome != AuthenticationOutcome.TemporarilyUnavailable)
        {
            self._verdicts.Keep(key, result, result.Outcome == AuthenticationOutcome.Authenticated, result.GoodUntil);
            if (known.IsOvertaken(result.User))
            {
                self._verdicts.Remove(key);
            }
        }

        return result;
    }

    private static async Task<LookupResult> AskAsync((CachingDirectory Self, AddressKey Key) question, CancellationToken cancellationToken)
    {
        var (self, key) = question;
        var (began, known) = (self._time.GetTimestamp(), self._forgetting);
        var result = await self.Inner.LookUpAsync(key.Address, cancellationToken);
        self._metrics.Answered("look_up", result.Outcome.ToString(), self._time.GetElapsedTime(began));
        if (result.Outcome != LookupOutcome.TemporarilyUnavailable)
        {
            self._addresses.Keep(key, result, result.Outcome == LookupOutcome.Found);
            self._variants.Kept(key, result);
            if (known != self._forgetting && result.Users.Any(known.IsOvertaken))
            {
                self._addresses.Remove(key);
            }
        }

        return result;
    }

    private async Task<AuthenticationResult> TimedAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var began = _time.GetTimestamp();
        var result = await Inner.AuthenticateAsync(request, cancellationToken);
        _metrics.Answered("authenticate", result.Outcome.ToString(), _time.GetElapsedTime(began));
        return result;
    }

    private static string LastGood(TimeSpan age, string why) => $"the last good answer, {age.TotalMinutes:0} min old, because: {why}";

    private async Task<AuthenticationResult> OrLastGoodAsync(VerdictKey key, AuthenticationRequest request, Task<AuthenticationResult> asking)
    {
        var result = await asking;
        if (result.Outcome != AuthenticationOutcome.TemporarilyUnavailable || result.HasAnswered || !_verdicts.TryGetLastGood(key, out var good)
            || _refused.Overrules(good, request))
        {
            return result;
        }

        _metrics.Asked("last_good");
        return good.Answer with { Detail = LastGood(_time.GetElapsedTime(good.At), result.Detail) };
    }

    private async Task<LookupResult> OrLastGoodAsync(AddressKey key, Task<LookupResult> asking)
    {
        var result = await asking;
        if (result.Outcome != LookupOutcome.TemporarilyUnavailable || !_addresses.TryGetLastGood(key, out var good))
        {
            return result;
        }

        _metrics.Asked("last_good");
        return good.Answer with { Detail = LastGood(_time.GetElapsedTime(good.At), result.Detail) };
    }
}

/// <summary>The case-insensitive cache key of an address.</summary>
/// <param name="Version">The version of the provider's data. As part of the key, it invalidates all cached answers when the data changes.</param>
internal readonly record struct AddressKey(string Address, long Version)
{
    public bool Equals(AddressKey other) => Version == other.Version && Address.Equals(other.Address, StringComparison.OrdinalIgnoreCase);

    public override int GetHashCode() => HashCode.Combine(Version, Address.GetHashCode(StringComparison.OrdinalIgnoreCase));
}
