using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates.Acme;

/// <summary>
/// Asks the CA when a certificate should be renewed (renewal information, RFC 9773). A CA moves that time forward if it revokes the certificate. One object
/// is for one certificate.
/// </summary>
internal sealed class RenewalAdvice(X509Certificate2 certificate, AcmeOptions options, ILogger logger, TimeProvider time)
{
    // The pause between two questions: what the CA asks for, within these limits. The usual pause applies after a lasting error (RFC 9773 4.3).
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan UsualPause = TimeSpan.FromHours(6);
    private static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);

    // After an error that may pass, the pause begins at the shortest and doubles so many times.
    private const int QuickRetries = 5;

    private readonly string? _id = IdOf(certificate);
    private readonly DateTime _end = certificate.NotAfter.ToUniversalTime();
    private (DateTimeOffset Start, DateTimeOffset End) _window;
    private int _failures;

    /// <summary>A random time within the CA's window; null if the CA has named no window.</summary>
    public DateTimeOffset? RenewAt { get; private set; }

    /// <summary>The time at which <see cref="AskAsync"/> is due.</summary>
    public DateTimeOffset AskAt { get; private set; }

    /// <summary>Returns the certificate's identifier (RFC 9773 4.1), or null if the certificate does not name its CA's key.</summary>
    public static string? IdOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is { } key
            ? $"{Base64Url.EncodeToString(key.Span)}.{Base64Url.EncodeToString(certificate.SerialNumberBytes.Span)}"
            : null;

    /// <summary>If the CA gives no usable answer, the last advice stays. Throws only when cancelled.</summary>
    public async Task AskAsync(CancellationToken stop)
    {
        var pause = UsualPause;
        try
        {
            // The CA must not be asked about an expired certificate (RFC 9773 4.3).
            if (time.GetUtcNow().UtcDateTime < _end && _id is { } id)
            {
                using var client = new AcmeClient(options);
                await client.ReadDirectoryAsync(stop);
                if (client.RenewalInfoUrl is { } url)
                {
                    var answer = (await client.GetAsync($"{url.TrimEnd('/')}/{id}", stop)).Require();
                    Take(answer);
                    pause = TimeSpan.FromTicks(Math.Clamp((answer.Wait ?? UsualPause).Ticks, ShortestPause.Ticks, LongestPause.Ticks));
                }
            }

            _failures = 0;
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            // No fault in the CA's answer may keep the proxy from renewing by the calendar.
            var mayPass = exception is AcmeException { Status: null or >= HttpStatusCode.InternalServerError };
            pause = mayPass && _failures < QuickRetries ? ShortestPause * (1 << _failures++) : UsualPause;
            logger.LogInformation("ACME: the CA does not say when to renew: {Problem}", exception.Message);
        }

        AskAt = time.GetUtcNow() + pause;
    }

    private void Take(AcmeAnswer answer)
    {
        var json = answer.Json;
        var (start, end) = (TimeOf("start"), TimeOf("end"));
        if (end <= start)
        {
            throw new FormatException("its window does not end after it starts");
        }

        if ((start, end) != _window)
        {
            _window = (start, end);
            RenewAt = start + ((end - start) * Random.Shared.NextDouble());
            logger.LogInformation(
                "ACME: the CA asks for renewal between {Start:u} and {End:u}{Why}", start, end,
                json["explanationURL"] is { } page ? $"; see {PrintableText.Of(page.ToString())}" : "");
        }

        DateTimeOffset TimeOf(string name) =>
            DateTimeOffset.TryParse(json["suggestedWindow"]?[name]?.ToString(), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var found)
                ? found
                : throw new FormatException($"its window has no {name}");
    }
}
