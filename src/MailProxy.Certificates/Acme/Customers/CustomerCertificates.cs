namespace MailProxy.Certificates.Acme.Customers;

/// <summary>Serves the certificates for customers' own host names, and orders them whenever this proxy has the <see cref="OrderDesk"/>.</summary>
internal sealed class CustomerCertificates : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // How long a proxy without a copy waits for Consul's certificates before it serves, and how long a stop waits for Consul.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private readonly CustomerStore _store;
    private readonly CustomerSources _sources;
    private readonly CustomerOrders _orders;
    private readonly AcmeRenewal _own;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly OrderDesk _desk;
    private readonly NameCheck _check;
    private readonly BackgroundLoop _loop = new();
    private readonly SemaphoreSlim _asked = new(0);
    private readonly TaskCompletionSource _firstRead = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _problem;
    private volatile string? _refused;

    /// <param name="own">Has the account, and answers the CA's challenges.</param>
    public CustomerCertificates(AcmeNode node, AcmeRenewal own, ILoggerFactory loggers, TimeProvider time)
    {
        (_own, _logger, _time) = (own, loggers.CreateLogger<AcmeRenewal>(), time);
        (_store, _sources, _desk, _check) = (new(node, time), new(node, time), new(node, time), new(node));
        _orders = new(node, _store, _desk, _check, _logger, time);
        own.Responder.AlsoAnswer(_desk.ReadChallengesAsync, _check.AnswerTo);
    }

    /// <summary>A name that does not lead here is the customer's affair, and is not told.</summary>
    public string? Notice => (_problem ?? _store.SaveProblem ?? _refused) is { } problem ? $"ACME: {problem}" : null;

    /// <summary>Why names may be missing; null if none are.</summary>
    public string? NamesProblem => _sources.Problem;

    /// <summary>Returns the valid certificate for a host name, or null. This runs in handshakes.</summary>
    public ServerCertificate? Find(string name, DateTimeOffset now) => _store.FindValid(name, now)?.Served;

    public async Task StartAsync(CancellationToken stop)
    {
        _loop.Run(RunAsync);
        if (!_store.All.Any())
        {
            await _firstRead.Task.WaitAsync(StartTimeout, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Reads the names again. If this proxy orders, it tries again what has failed.</summary>
    public void TryNow() => _asked.Release();

    public AdminCustomers Report()
    {
        var (now, wanted, isOrderer) = (_time.GetUtcNow(), _sources.Names.ByCustomer, _desk.IsOurs);
        var names = new Dictionary<string, AdminCustomerName>();
        foreach (var (customer, name) in wanted.SelectMany(one => one.Value, (one, name) => (one.Key, name)))
        {
            var state = _store.Find(customer)?.State;
            var elsewhere = isOrderer ? _orders.ProblemOf(customer, name) : null;
            var failure = state?.Problem is { } problem ? $"{problem}. The next attempt is at {state.NotBefore:u}" : null;
            names[name] = new(name, IsListed: true, _store.FindValid(name, now)?.State.ValidUntil, elsewhere, failure);
        }

        foreach (var name in _store.All.Where(stored => stored.State.IsValidAt(now)).SelectMany(stored => stored.State.Names))
        {
            names.TryAdd(name, new(name, IsListed: false, _store.FindValid(name, now)?.State.ValidUntil, null, null));
        }

        return new(isOrderer, [.. names.Values], _problem ?? _store.SaveProblem ?? _sources.Problem);
    }

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        if (_desk.IsOurs)
        {
            // If this fails, another proxy takes over a little later.
            using var limit = new CancellationTokenSource(StopTimeout, _time);
            await _desk.LeaveAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _store.Dispose();
        _desk.Dispose();
        _check.Dispose();
        _asked.Dispose();
    }

    private async Task RunAsync()
    {
        for (var (isAsked, hasMore) = (false, false); ; isAsked = await _asked.WaitAsync(hasMore ? TimeSpan.Zero : Interval, _loop.Token))
        {
            try
            {
                hasMore = await PassAsync(isAsked, _loop.Token);
                _problem = null;
            }
            catch (Exception exception) when (!_loop.IsStopping)
            {
                // The loop must survive every error. Otherwise the certificates would expire.
                var problem = $"customers' certificates are not kept up to date: {exception.Message.TrimEnd('.')}";
                if (problem != _problem)
                {
                    _logger.LogWarning("ACME: {Problem}", problem);
                }

                (_problem, hasMore) = (problem, false);
            }

            _firstRead.TrySetResult();
        }
    }

    private async Task<bool> PassAsync(bool isAsked, CancellationToken stop)
    {
        // The desk comes first, so that a new orderer sees all that the one before has written.
        if (_firstRead.Task.IsCompleted && _own.Responder.Problem is null)
        {
            await _desk.TryTakeAsync(_own.FindAccountKeyAsync, isAsked, stop);
        }

        await _store.RefreshAsync(stop);
        _firstRead.TrySetResult();
        _store.Save();
        var told = _sources.Problem;
        await _sources.RefreshAsync(asksDirectory: _desk.IsOurs, isAsked, stop);
        if (_sources.Problem is { } problem && problem != told)
        {
            _logger.LogWarning("ACME: {Problem}", problem);
        }

        if (!_desk.IsOurs)
        {
            _refused = null;
            return false;
        }

        if (isAsked)
        {
            _orders.TryNow();
        }

        await _store.ShareAsync(stop);
        await RemoveUnusedAsync(stop);
        var hasMore = await _orders.PassAsync(_sources.Names, stop);
        _refused = DescribeRefused();
        return hasMore;
    }

    // A certificate is served until it expires, also if its names are no longer listed.
    private async Task RemoveUnusedAsync(CancellationToken stop)
    {
        var (now, wanted) = (_time.GetUtcNow(), _sources.Names.ByCustomer);
        if (!_sources.IsComplete)
        {
            return;
        }

        foreach (var stored in _store.All.Where(stored => !wanted.ContainsKey(stored.State.Customer) && !stored.State.IsValidAt(now)).ToList())
        {
            await _store.RemoveAsync(stored, stop);
        }
    }

    private string? DescribeRefused()
    {
        var failed = _store.All.Select(stored => stored.State)
            .Where(state => state.Failures > 0 && _sources.Names.ByCustomer.TryGetValue(state.Customer, out var names)
                && names.Exists(name => _orders.ProblemOf(state.Customer, name) is null))
            .OrderBy(state => state.Customer, StringComparer.Ordinal).ToList();
        return failed is [var first, ..]
            ? $"the orders of {Amount.Of(failed.Count, "customer")} have failed. 'mailproxy certificates' lists them. {first.Customer}: {first.Problem}"
            : null;
    }
}
