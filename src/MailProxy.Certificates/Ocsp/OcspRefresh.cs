using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates.Ocsp;

/// <summary>
/// Fetches the OCSP responses for the certificates in use, and refreshes each one halfway to its expiry. Handshakes never wait for a CA: if there is no valid
/// response, nothing is stapled.
/// </summary>
internal sealed class OcspRefresh(ServerTls tls, ILogger logger, TimeProvider time) : IAsyncDisposable
{
    // The polling interval. A new certificate, or a change of the setting OcspStapling, is noticed within this time.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    // The maximum size of a response in octets. A response that includes the responder's certificate has about 2 kB.
    private const int LargestAnswer = 64 * 1024;

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<string, (DateTimeOffset Due, string? Problem)> _known = new(StringComparer.Ordinal);
    private Task _running = Task.CompletedTask;

    public string? Notice => _known.Values.Select(state => state.Problem).OfType<string>().FirstOrDefault();

    public void Start() => _running = RunAsync();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    /// <summary>Fetches the responses that are missing or due for a refresh.</summary>
    internal async Task RefreshAsync()
    {
        var settings = tls.Current;
        var wanted = settings.Staples is null ? [] : settings.Certificates;
        foreach (var gone in _known.Keys.Except(wanted.Select(certificate => certificate.Thumbprint)))
        {
            _known.TryRemove(gone, out _);
            settings.Staples?.Remove(gone);
        }

        foreach (var certificate in wanted.Where(certificate => _known.GetValueOrDefault(certificate.Thumbprint).Due <= time.GetUtcNow()))
        {
            await RefreshAsync(certificate, settings);
        }
    }

    private async Task RunAsync()
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            await RefreshAsync();
        }
        while (await timer.WaitForNextTickAsync(_stop.Token));
    }

    private async Task RefreshAsync(X509Certificate2 certificate, TlsServerSettings settings)
    {
        var (key, name) = (certificate.Thumbprint, CertificateNames.DnsNamesOf(certificate)[0]);
        if (certificate.Extensions.OfType<X509AuthorityInformationAccessExtension>().SelectMany(access => access.EnumerateOcspUris())
            .FirstOrDefault(url => url.StartsWith("http", StringComparison.Ordinal)) is not { } url)
        {
            logger.LogInformation("OCSP: the certificate for {Name} names no responder, so clients get no answer with it", name);
            _known[key] = (DateTimeOffset.MaxValue, null);
            return;
        }

        var issuer = settings.IntermediatesOf(certificate)?.FirstOrDefault(one => one.SubjectName.RawData.SequenceEqual(certificate.IssuerName.RawData));
        var (answer, verdict) = issuer is null
            ? ([], new OcspVerdict("the file of the certificate must also have the certificate of its CA"))
            : await AskAsync(url, new OcspQuestion(certificate, issuer));
        var now = time.GetUtcNow();
        if (verdict.Problem is null)
        {
            settings.Staples!.Set(key, answer, verdict.End);
            _known[key] = (now + ((verdict.End - now) / 2), null);
            logger.LogInformation("OCSP: the answer for {Name} is valid until {End:u}", name, verdict.End);
            return;
        }

        if (verdict.IsRevoked)
        {
            settings.Staples!.Remove(key);
        }

        var problem = $"OCSP for {name} at {url}: {verdict.Problem}";
        if (problem != _known.GetValueOrDefault(key).Problem)
        {
            logger.Log(verdict.IsRevoked ? LogLevel.Error : LogLevel.Warning, "{Problem}", problem);
        }

        _known[key] = (now + AfterFailure, problem);
    }

    private async Task<(byte[] Answer, OcspVerdict Verdict)> AskAsync(string url, OcspQuestion question)
    {
        try
        {
            using var http = new HttpClient { Timeout = Patience, MaxResponseContentBufferSize = LargestAnswer };
            using var content = new ByteArrayContent(question.Encode()) { Headers = { ContentType = new("application/ocsp-request") } };
            using var response = await http.PostAsync(new Uri(url), content, _stop.Token);
            var answer = await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(_stop.Token);
            return (answer, question.Judge(answer, time.GetUtcNow()));
        }
        catch (Exception exception) when (exception is HttpRequestException or UriFormatException or TaskCanceledException && !_stop.IsCancellationRequested)
        {
            return ([], new OcspVerdict(exception.Message));
        }
    }
}
