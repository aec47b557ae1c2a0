using System.Security.Cryptography;
using MailProxy.Setup;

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

    // If a proxy dies in the middle of an order, another proxy takes over after this time. The order itself times out after half of this time.
    private static readonly TimeSpan Turn = TimeSpan.FromMinutes(10);

    // The delay before a failed order is retried. It doubles after each failure, because Let's Encrypt allows only five failures an hour.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(6);

    private readonly ProxyConfig _config;
    private readonly string[] _names;
    private readonly AcmeStorage _storage;
    private readonly AcmeResponder _responder;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _asked = new(0);
    private Action<ServerCertificate> _provide = null!;
    private Task _running = Task.CompletedTask;
    private string? _pem;
    private volatile ServerCertificate? _current;
    private volatile string? _problem;

    public AcmeRenewal(ProxyConfig config, ILoggerFactory loggers, TimeProvider time)
    {
        (_config, _logger, _time) = (config, loggers.CreateLogger<AcmeRenewal>(), time);
        _names = config.Acme.NamesOr(config.Node.HostName);
        _storage = new AcmeStorage(config, _names, time);
        _responder = new AcmeResponder(config.Acme, _storage, loggers, time);
        var copy = _storage.ReadCopy();
        (_pem, _current) = (copy.Pem, copy.Load());

        // If an operator has added a host name, no certificate for the new list of names exists yet. The old certificate is used until the new one is issued.
        First = _current ?? _storage.ReadLatestCertificate() ?? Placeholder();
    }

    /// <summary>The certificate to use at startup: the copy saved by the last run, or else a self-signed certificate.</summary>
    public ServerCertificate First { get; }

    public string? Notice => (_problem ?? (_current is not null ? null : "waiting for the first certificate")) is { } problem ? $"ACME: {problem}" : null;

    /// <param name="provide">Called with each new certificate.</param>
    public async Task StartAsync(Action<ServerCertificate> provide, CancellationToken cancellationToken)
    {
        _provide = provide;
        await _responder.StartAsync(cancellationToken);
        _running = Task.Run(RunAsync, CancellationToken.None);
    }

    /// <summary>Retries a failed order without waiting for the delay, because an operator may have fixed the cause.</summary>
    public void TryNow() => _asked.Release();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _responder.DisposeAsync();
        _storage.Dispose();
        _stop.Dispose();
        _asked.Dispose();
    }

    // A certificate is renewed when a third of its lifetime is left: 30 days, for a certificate of 90 days.
    private TimeSpan Third => _current?.Certificate is { } own ? (own.NotAfter - own.NotBefore) / 3 : TimeSpan.Zero;

    private TimeSpan UntilDue => _current?.Certificate.NotAfter.ToUniversalTime() - Third - _time.GetUtcNow().UtcDateTime ?? TimeSpan.Zero;

    private ServerCertificate Placeholder()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new ServerCertificate(SelfSigned.Create(key, _names, _time.GetUtcNow(), TimeSpan.FromDays(365)), null, "Acme");
    }

    private async Task RunAsync()
    {
        for (var isAsked = false; ; isAsked = await _asked.WaitAsync(TimeSpan.FromTicks(Math.Clamp(UntilDue.Ticks, Eager.Ticks, Calm.Ticks)), _stop.Token))
        {
            try
            {
                Tell(await LookAsync(isAsked));
            }
            catch (Exception exception) when (!_stop.IsCancellationRequested)
            {
                // The loop must survive every error. Otherwise the certificate would never be renewed, and would expire.
                Tell(exception.Message);
            }
        }
    }

    private void Tell(string? problem)
    {
        if (problem is not null && problem != _problem)
        {
            _logger.LogWarning("ACME: {Problem}", problem);
        }

        _problem = problem;
    }

    // Reads the shared state, and orders a certificate if renewal is due. Returns the problem, or null if there is none.
    private async Task<string?> LookAsync(bool isAsked)
    {
        var (state, index) = await _storage.ReadAsync(_stop.Token);
        Take(state);
        if (UntilDue > TimeSpan.Zero)
        {
            // Consul may have lost the state, or may not have received the last certificate. This proxy then uploads its own copy, because the other proxies
            // need the certificate.
            if (_config.Routing.Mode == RoutingMode.Consul && (index == 0 || state.Pem != _pem))
            {
                await _storage.WriteAsync(_storage.ReadCopy(), index, _stop.Token);
            }

            return null;
        }

        // If the shared state says that this proxy is ordering, the proxy was stopped in the middle of an order. It is then allowed to order again at once.
        var mayOrder = state.NotBefore <= _time.GetUtcNow() || state.Orderer == _config.Node.Name || (isAsked && state.Orderer is null);
        state = mayOrder ? await OrderAsync(state, index) : state;
        Take(state);
        return state.Problem;
    }

    private void Take(AcmeState state)
    {
        if (state.Pem == _pem || state.Load() is not { } next || next.Certificate.NotBefore < _current?.Certificate.NotBefore)
        {
            return;
        }

        _provide(next);
        _current = next;
        _logger.LogInformation("ACME: the certificate for {Names} is in use, valid until {End:u}", string.Join(", ", _names), next.Certificate.NotAfter.ToUniversalTime());
        _storage.WriteCopy(state);
        _pem = state.Pem;
    }

    // Returns the state after the order.
    private async Task<AcmeState> OrderAsync(AcmeState state, ulong index)
    {
        using var account = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        account.ImportFromPem(state.AccountKey ?? account.ExportPkcs8PrivateKeyPem());
        var own = state with { AccountKey = account.ExportPkcs8PrivateKeyPem(), Orderer = _config.Node.Name, NotBefore = _time.GetUtcNow() + Turn };
        if (await _storage.WriteAsync(own, index, _stop.Token) is not { } written)
        {
            return state;
        }

        _logger.LogInformation("ACME: ordering a certificate for {Names} from {Server}", string.Join(", ", _names), _config.Acme.Server);
        var done = own with { Orderer = null, Challenges = [] };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(Turn / 2);
        try
        {
            using var client = new AcmeClient(_config.Acme, account);
            var pem = await new AcmeOrder(client, _config.Acme, _names, _time).RunAsync(PublishAsync, limit.Token);
            done = done with { Pem = pem, Failures = 0, Problem = null };

            // The certificate is saved locally before it is written to Consul. That write may fail, and ordering again would count against the CA's rate limit.
            Take(done);

            // No new order is allowed until a third of the certificate's lifetime has passed. Without this pause, a wrong clock on this machine could cause
            // another renewal at once.
            done = done with { NotBefore = _time.GetUtcNow() + Third };
        }
        catch (Exception exception) when (!_stop.IsCancellationRequested)
        {
            var pause = TimeSpan.FromTicks(Math.Min(FirstPause.Ticks << Math.Min(state.Failures, 10), LongestPause.Ticks));
            var next = _time.GetUtcNow() + ((exception as AcmeException)?.Wait is { } asked && asked > pause ? asked : pause);
            var reason = exception is OperationCanceledException ? "the CA took too long" : exception.Message.TrimEnd('.');
            done = done with { NotBefore = next, Failures = state.Failures + 1, Problem = $"{reason}. The next attempt is at {next:u}, or after a reload" };
        }

        await _storage.WriteAsync(done, written, _stop.Token);
        return done;

        async Task PublishAsync(IReadOnlyList<AcmeChallenge> challenges) =>
            written = await _storage.WriteAsync(own with { Challenges = challenges }, written, _stop.Token) ?? throw new AcmeException("another proxy took over");
    }
}
