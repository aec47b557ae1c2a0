using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Http;

namespace MailProxy.Certificates.Acme;

/// <summary>Answers the CA's challenges, no matter which proxy placed the order.</summary>
internal sealed class AcmeResponder(AcmeOptions options, AcmeStorage storage, ILoggerFactory loggers, TimeProvider time) : IAsyncDisposable
{
    // RFC 8737 6.1.
    private const string AcmeIdentifier = "1.3.6.1.5.5.7.1.31";

    // Anyone can connect to the port for challenges. All requests that arrive within this time therefore share one read from Consul. So Consul is read at most
    // four times a second.
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private ChallengeListener? _listener;
    private Task<IReadOnlyList<AcmeChallenge>>? _next;
    private volatile string? _problem;
    private Func<Task<IReadOnlyList<AcmeChallenge>>>? _readMore;
    private Func<string, string?>? _answerProbe;

    /// <summary>Why the port could not be opened, without a full stop; null if it is open or not needed.</summary>
    public string? Problem => _problem;

    /// <summary>Adds the challenges of customers' orders, and the probes of their names. Call it before the port is opened.</summary>
    public void AlsoAnswer(Func<Task<IReadOnlyList<AcmeChallenge>>> readMore, Func<string, string?> answerProbe) =>
        (_readMore, _answerProbe) = (readMore, answerProbe);

    /// <summary>Opens the port, unless it is open or the challenge needs none. Returns false if the port cannot be opened, and logs the reason once.</summary>
    public async Task<bool> TryOpenAsync(CancellationToken cancellationToken)
    {
        if (_listener is not null || options.Challenge == AcmeOptions.ByDns)
        {
            return true;
        }

        try
        {
            // The trial is cheaper than a web server that fails to start.
            PortTrial.Require([options.EndPoint!]);
            _listener = options.Challenge == AcmeOptions.ByHttp
                ? ChallengeListener.ForHttp(options.EndPoint!, AnswerAsync, loggers)
                : ChallengeListener.ForTls(options.EndPoint!, CertificateAsync, loggers);
            await _listener.StartAsync(cancellationToken);
            _problem = null;
            return true;
        }
        catch (IOException exception)
        {
            await DisposeAsync();
            var problem = $"this proxy cannot order certificates. {exception.Message} {AcmeOptions.BusyPortAdvice}";
            if (problem != _problem)
            {
                loggers.CreateLogger<AcmeRenewal>().LogWarning("ACME: {Problem}", problem);
            }

            (_listener, _problem) = (null, problem);
            return false;
        }
    }

    public ValueTask DisposeAsync() => _listener?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<string?> AnswerAsync(string token) =>
        _answerProbe?.Invoke(token) ?? (await ChallengesAsync()).FirstOrDefault(challenge => challenge.Token == token)?.Answer;

    private async Task<SslStreamCertificateContext?> CertificateAsync(string name)
    {
        if ((await ChallengesAsync()).FirstOrDefault(challenge => challenge.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is not { } open)
        {
            return null;
        }

        var digest = new AsnWriter(AsnEncodingRules.DER);
        digest.WriteOctetString(SHA256.HashData(Encoding.ASCII.GetBytes(open.Answer)));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var proof = new X509Extension(AcmeIdentifier, digest.Encode(), critical: true);
        return SslStreamCertificateContext.Create(SelfSigned.Create(key, [open.Name], time.GetUtcNow(), TimeSpan.FromDays(1), proof), null, offline: true);
    }

    // Concurrent callers share one read of the state. That read begins after their calls, so no caller misses a challenge that was just published.
    private Task<IReadOnlyList<AcmeChallenge>> ChallengesAsync()
    {
        lock (_gate)
        {
            return _next ??= Task.Run(ReadAsync);
        }
    }

    private async Task<IReadOnlyList<AcmeChallenge>> ReadAsync()
    {
        await Task.Delay(Gathering, time);
        lock (_gate)
        {
            _next = null;
        }

        try
        {
            var own = (await storage.ReadAsync(CancellationToken.None)).State.Challenges;
            return _readMore is null ? own : [.. own, .. await _readMore()];
        }
        catch (Exception exception) when (exception is ConsulException or AcmeException or ObjectDisposedException)
        {
            // AcmeRenewal runs into the same error and reports it, so nothing is logged here.
            return [];
        }
    }
}
