namespace MailProxy.Certificates.Acme.Customers;

/// <summary>
/// Lets one proxy at a time order the customers' certificates, within the CA's rate limit. It is an <see cref="AcmeState"/> without a certificate. Each order
/// begins with a check-and-set of that state, so a proxy that has lost its turn orders nothing. Thread-safe.
/// </summary>
internal sealed class OrderDesk(AcmeNode node, TimeProvider time) : IDisposable
{
    // Let's Encrypt allows an account 300 orders at once, and then one in 36 s. The rest is left for the proxies' own certificate.
    private const int Burst = 280;
    private static readonly TimeSpan Refill = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(20);

    private readonly AcmeStorage _storage = new(node, ["customers"], time);
    private readonly SemaphoreSlim _writing = new(1);
    private AcmeState _state = new();
    private ulong _index;
    private DateTimeOffset _lookAt;

    public bool IsOurs => _state.Orderer == node.Name && time.GetUtcNow() < _state.NotBefore;

    /// <summary>The key of the account that also orders the proxies' own certificate.</summary>
    public string AccountKey => _state.AccountKey!;

    /// <summary>How many orders may begin now.</summary>
    public int Allowed => (int)Math.Clamp(Burst - Math.Ceiling((_state.OrdersUsedUntil - time.GetUtcNow()) / Refill), 0, Burst);

    public async Task<IReadOnlyList<AcmeChallenge>> ReadChallengesAsync() => (await _storage.ReadAsync(CancellationToken.None)).State.Challenges;

    /// <summary>Takes the desk if it is free, or keeps it.</summary>
    /// <param name="findAccountKey">Returns null before the first order of the proxies' own certificate.</param>
    public async Task TryTakeAsync(Func<CancellationToken, Task<string?>> findAccountKey, bool isAsked, CancellationToken stop)
    {
        if (!isAsked && time.GetUtcNow() < _lookAt)
        {
            return;
        }

        (_state, _index) = await _storage.ReadAsync(stop);
        var now = time.GetUtcNow();
        if (_state.Orderer is null || _state.Orderer == node.Name || _state.NotBefore <= now)
        {
            if ((await findAccountKey(stop) ?? _state.AccountKey) is not { } key)
            {
                return;
            }

            await WriteAsync(state => state with { AccountKey = key, Orderer = node.Name, NotBefore = now + Lease, Challenges = [] }, stop);
        }

        _lookAt = now + LookEvery;
    }

    /// <summary>Counts orders, and keeps the desk for their time. Returns false if another proxy has taken it.</summary>
    public Task<bool> BeginAsync(int orders, TimeSpan limit, CancellationToken stop)
    {
        var now = time.GetUtcNow();
        _lookAt = default;
        return WriteAsync(
            state => state with { NotBefore = now + limit + Lease, OrdersUsedUntil = new[] { now, state.OrdersUsedUntil }.Max() + (Refill * orders) }, stop);
    }

    /// <summary>Lets all proxies answer these challenges, beside those of the other running orders.</summary>
    public async Task PublishAsync(IReadOnlyList<AcmeChallenge> challenges, CancellationToken stop)
    {
        if (!await WriteAsync(state => state with { Challenges = [.. state.Challenges, .. challenges] }, stop))
        {
            throw new AcmeException("another proxy took over");
        }
    }

    /// <summary>After the CA has named a rate limit, which may be the account's, orders go on one by one.</summary>
    public Task SlowDownAsync(CancellationToken stop) => WriteAsync(state => state with { OrdersUsedUntil = time.GetUtcNow() + (Refill * Burst) }, stop);

    /// <summary>Lets another proxy go on at once.</summary>
    public Task LeaveAsync(CancellationToken stop) => WriteAsync(state => state with { Orderer = null, Challenges = [] }, stop);

    public void Dispose()
    {
        _storage.Dispose();
        _writing.Dispose();
    }

    private async Task<bool> WriteAsync(Func<AcmeState, AcmeState> change, CancellationToken stop)
    {
        await _writing.WaitAsync(stop);
        try
        {
            var next = change(_state);
            if (await _storage.WriteAsync(next, _index, stop) is not { } written)
            {
                _state = _state with { Orderer = null };
                return false;
            }

            (_state, _index) = (next, written);
            return true;
        }
        finally
        {
            _writing.Release();
        }
    }
}
