using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates.Acme;

/// <summary>
/// Renews a proxy's certificate by ACME. All proxies poll the same <see cref="AcmeState"/>. The first proxy to find that renewal is due orders a new
/// certificate, and the other proxies read that certificate from the state.
/// </summary>
internal sealed class AcmeRenewal : IAsyncDisposable
{
    // The intervals for polling the shared state. Calm applies until renewal is due. Eager applies after that, because another proxy may get a new certificate
    // at any moment.
    private static readonly TimeSpan Calm = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Eager = TimeSpan.FromSeconds(2);

    // The least time between two early renewals that the CA asks for. A CA that asks for each new certificate at once would otherwise get endless orders.
    internal static readonly TimeSpan AdviceRest = TimeSpan.FromHours(6);

    private readonly AcmeNode _node;
    private readonly string[] _names;
    private readonly AcmeStorage _storage;
    private readonly AcmeResponder _responder;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _asked = new(0);
    private readonly Lock _gate = new();
    private ServerTlsFiles _tls = null!;
    private Task _running = Task.CompletedTask;
    private volatile HeldCertificate? _held;
    private volatile string? _problem;
    private volatile string? _unsaved;

    // What an operator waits for, and why the last such request failed. Both change under _gate.
    private volatile AdminRenewal? _request;
    private string? _requestProblem;

    public AcmeRenewal(AcmeNode node, ILoggerFactory loggers, TimeProvider time)
    {
        (_node, _logger, _time) = (node, loggers.CreateLogger<AcmeRenewal>(), time);
        _names = node.Acme.NamesOr(node.HostName);
        _storage = new AcmeStorage(node, _names, time);
        _responder = new AcmeResponder(node.Acme, _storage, loggers, time);
        _held = HeldOf(_storage.ReadCopy());

        // If an operator has added a host name, no certificate for the new list of names exists yet. The old certificate is used until the new one is issued.
        First = _held?.Served ?? _storage.ReadLatestCopy()?.Load() ?? Placeholder();
    }

    /// <summary>The certificate to use at startup: the copy saved by the last run, or else a self-signed certificate.</summary>
    public ServerCertificate First { get; }

    public AcmeResponder Responder => _responder;

    public string? Notice => Problem is { } problem ? $"ACME: {problem}" : null;

    private string? Problem => _responder.Problem ?? _problem ?? _unsaved ?? (_held is null ? "waiting for the first certificate" : null);

    private TimeSpan UntilDue => _held?.Due - _time.GetUtcNow() ?? TimeSpan.Zero;

    /// <param name="tls">Gets each new certificate.</param>
    /// <exception cref="IOException">The port for challenges cannot be opened, and the proxy has no valid certificate.</exception>
    public async Task StartAsync(ServerTlsFiles tls, CancellationToken cancellationToken)
    {
        _tls = tls;
        if (!await _responder.TryOpenAsync(cancellationToken) && !await FindValidAsync(cancellationToken))
        {
            throw new IOException($"ACME: {_responder.Problem}. The proxy does not start, because it has no valid certificate.");
        }

        _running = Task.Run(RunAsync, CancellationToken.None);
    }

    /// <summary>Retries a failed order without waiting for the delay, because an operator may have fixed the cause. Also asks the CA when to renew.</summary>
    public void TryNow() => _asked.Release();

    /// <summary>Returns the key of the account at the CA, or null before the first order.</summary>
    public async Task<string?> FindAccountKeyAsync(CancellationToken stop) => (await _storage.ReadAsync(stop)).State.AccountKey;

    /// <summary>Begins to replace a certificate. If another proxy has already replaced it, nothing is ordered. <see cref="Report"/> has the result.</summary>
    public void Renew(AdminRenewal request)
    {
        lock (_gate)
        {
            // Of two requests, the one for a new key must not get lost.
            (_request, _requestProblem) = (request with { KeyHash = request.KeyHash ?? _request?.KeyHash }, null);
        }

        TryNow();
    }

    public AdminAcme Report()
    {
        lock (_gate)
        {
            var held = _held;
            return new AdminAcme(
                _names, held is null ? null : CertificateListing.Describe(held.Served.Certificate, held.Served.Origin), held?.Due, Problem,
                _request is not null, _requestProblem);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _responder.DisposeAsync();
        _storage.Dispose();
        _stop.Dispose();
        _asked.Dispose();
    }

    private ServerCertificate Placeholder()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new ServerCertificate(SelfSigned.Create(key, _names, _time.GetUtcNow(), TimeSpan.FromDays(365)), null, "Acme") { IsPlaceholder = true };
    }

    private HeldCertificate? HeldOf(AcmeState state) =>
        state.Load() is { } served ? new HeldCertificate(state, served, new RenewalAdvice(served.Certificate, _node.Acme, _logger, _time)) : null;

    // Returns true if the proxy has a valid certificate from a file or from its copy, or can get one from Consul.
    private async Task<bool> FindValidAsync(CancellationToken stop)
    {
        try
        {
            if (!HasValid())
            {
                Take((await _storage.ReadAsync(stop)).State);
            }
        }
        catch (Exception exception) when (exception is ConsulException or AcmeException)
        {
            Tell(exception.Message);
        }

        return HasValid();

        bool HasValid() => _tls.Tls.Current.Certificates.Any(certificate =>
            !IsPlaceholder(certificate) && CertificateFitness.FindFault(certificate, CertificateUse.Server, _time.GetUtcNow()) is null);
    }

    private async Task RunAsync()
    {
        for (var isAsked = false; ; isAsked = await _asked.WaitAsync(Pause(), _stop.Token))
        {
            var request = _request;
            try
            {
                Tell(await LookAsync(isAsked, request));
            }
            catch (Exception exception) when (!_stop.IsCancellationRequested)
            {
                // The loop must survive every error. Otherwise the certificate would never be renewed, and would expire.
                Tell(exception.Message);
                Finish(request, exception.Message);
            }
        }

        TimeSpan Pause() => _request is not null || _held is not { } held
            ? Eager
            : TimeSpan.FromTicks(Math.Clamp(Math.Min(UntilDue.Ticks, (held.Advice.AskAt - _time.GetUtcNow()).Ticks), Eager.Ticks, Calm.Ticks));
    }

    private void Tell(string? problem)
    {
        if (problem is not null && problem != _problem)
        {
            _logger.LogWarning("ACME: {Problem}", problem);
        }

        _problem = problem;
    }

    private void Finish(AdminRenewal? request, string? problem)
    {
        lock (_gate)
        {
            if (request is not null && ReferenceEquals(request, _request))
            {
                (_request, _requestProblem) = (null, problem);
            }
        }
    }

    // Reads the shared state, and orders a certificate if renewal is due or an operator wants it. Returns the problem, or null if there is none.
    private async Task<string?> LookAsync(bool isAsked, AdminRenewal? request)
    {
        if (_held is { } held && request is null && (isAsked || held.Advice.AskAt <= _time.GetUtcNow()))
        {
            await held.Advice.AskAsync(_stop.Token);
        }

        var (state, index) = await _storage.ReadAsync(_stop.Token);
        Take(state);
        if (request is not null && _held?.Served.Certificate is { } own
            && own.SerialNumber != request.Serial && CertificateListing.KeyHashOf(own) != request.KeyHash)
        {
            Finish(request, null);
            request = null;
        }

        // The port is tried again only when it is needed. Otherwise the proxy would take it from a web server that is just restarting.
        var isWanted = request is not null || UntilDue <= TimeSpan.Zero;
        var canAnswer = (isAsked || isWanted) && await _responder.TryOpenAsync(_stop.Token);
        if (!isWanted)
        {
            // Consul may have lost the state, or may not have received the last certificate. This proxy then uploads its own copy, because the other proxies
            // need the certificate.
            if (_node.Consul is not null && (index == 0 || state.Pem != _held!.State.Pem))
            {
                await _storage.WriteAsync(_held!.State, index, _stop.Token);
            }

            return null;
        }

        if (!canAnswer)
        {
            // An order would fail, and the pause after it would keep the other proxies from ordering.
            Finish(request, _responder.Problem);
            return null;
        }

        var plan = Plan(isNewKey: request?.KeyHash is not null);
        if (!MayOrder(state, isAsked || request is not null, plan.Reason))
        {
            return state.Problem;
        }

        // Consul may have been restored from a backup, so the order starts from this proxy's certificate, which is the newest.
        state = _held is null ? state : state with { Pem = _held.State.Pem, Received = _held.State.Received };
        if (await new AcmeAttempt(_node, _names, _storage, _logger, _time).RunAsync(state, index, plan, Take, _stop.Token) is not var (after, failure))
        {
            return state.Problem;
        }

        Finish(request, failure);
        return plan.Reason == OrderReason.Operator ? failure : after.Problem;
    }

    private bool MayOrder(AcmeState state, bool isAsked, OrderReason reason)
    {
        var now = _time.GetUtcNow();
        if (state.NotBefore <= now || state.Orderer is not null)
        {
            // If the shared state says that this proxy is ordering, the proxy was stopped in the middle of an order. It may order again at once.
            return state.NotBefore <= now || state.Orderer == _node.Name;
        }

        return isAsked || (state.Failures == 0 && reason == OrderReason.Advice && !(state.WasAdvised && now < state.Received + AdviceRest));
    }

    private OrderPlan Plan(bool isNewKey)
    {
        var reason = UntilDue > TimeSpan.Zero ? OrderReason.Operator : _time.GetUtcNow() < _held?.ByCalendar ? OrderReason.Advice : OrderReason.Calendar;
        return new OrderPlan(reason, _held?.Served.Certificate, _node.Acme.KeepKey && !isNewKey ? KeyOwner() : null);
    }

    // A TLSA record names the key that clients get now. Before the first order for these names, that is the key of an earlier order, or of a file.
    private X509Certificate2? KeyOwner() => _held?.Served.Certificate ?? _names
        .SelectMany(name => new CertificateChoice(_tls.Tls.Current).For(name, _time.GetUtcNow())
            .Where(served => served.MatchesHostname(name.Replace('*', 'x'))))
        .FirstOrDefault(served => CertificateListing.KeyTypeOf(served) == _node.Acme.KeyType && !IsPlaceholder(served));

    private bool IsPlaceholder(X509Certificate2 certificate) => First.IsPlaceholder && ReferenceEquals(certificate, First.Certificate);

    private void Take(AcmeState state)
    {
        if (state.Pem != _held?.State.Pem && HeldOf(state) is { } next && (_held is not { } held || !next.IsOlderThan(held)))
        {
            _tls.Provide(next.Served);
            _held = next;
            _logger.LogInformation(
                "ACME: the certificate for {Names} is in use, valid until {End:u}", string.Join(", ", _names),
                next.Served.Certificate.NotAfter.ToUniversalTime());
            Save();
        }
        else if (_unsaved is not null)
        {
            Save();
        }
    }

    // A folder that cannot be written must not keep the proxy from renewing through Consul.
    private void Save()
    {
        try
        {
            _storage.WriteCopy(_held!.State);
            _unsaved = null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (_unsaved is null)
            {
                _unsaved = $"the certificate cannot be saved in Acme:Folder: {exception.Message}";
                _logger.LogWarning("ACME: {Problem}", _unsaved);
            }
        }
    }
}

/// <summary>The certificate that this proxy has from the CA, and the state that it came with.</summary>
internal sealed record HeldCertificate(AcmeState State, ServerCertificate Served, RenewalAdvice Advice)
{
    /// <summary>The time at which a third of the lifetime is left: 30 days, for a certificate of 90 days.</summary>
    public DateTimeOffset ByCalendar => End - (Lifetime / 3);

    /// <summary>The time that the CA asks for. It is at the latest when a sixth of the lifetime is left, so that failed orders can be repeated.</summary>
    public DateTimeOffset Due => Advice.RenewAt is { } advised ? new[] { advised, End - (Lifetime / 6) }.Min() : ByCalendar;

    private DateTimeOffset End => Served.Certificate.NotAfter.ToUniversalTime();

    private TimeSpan Lifetime => Served.Certificate.NotAfter - Served.Certificate.NotBefore;

    // Some CAs give all certificates of one day the same start. The start decides only for a state that has no time of receipt.
    public bool IsOlderThan(HeldCertificate other) => State.Received is { } own && other.State.Received is { } others
        ? own < others
        : Served.Certificate.NotBefore < other.Served.Certificate.NotBefore;
}
