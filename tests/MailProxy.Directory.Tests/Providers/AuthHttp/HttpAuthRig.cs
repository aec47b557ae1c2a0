using System.Net;
using System.Text;
using MailProxy.Directory.Providers.AuthHttp;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.AuthHttp;

/// <summary>A directory that uses auth_http services at the given URLs, with helpers to log in.</summary>
internal sealed class HttpAuthRig : IAsyncDisposable
{
    public HttpAuthRig(TimeProvider? time, params string[] urls)
        : this(new HttpAuthOptions { Urls = [.. urls] }, time)
    {
    }

    public HttpAuthRig(HttpAuthOptions options, TimeProvider? time = null)
    {
        Assert.Empty(options.Validate("HttpAuth"));

        // By default the clock stands still, so that no request times out on a busy machine.
        Directory = new HttpUserDirectory(options, Log, time ?? new FakeTimeProvider());
    }

    public HttpUserDirectory Directory { get; }

    public MailProxy.Testing.RecordingLogger Log { get; } = new();

    public async Task<AuthenticationResult> LogInAsync(
        string user = "alice@example.org", string password = "secret", CancellationToken cancellationToken = default)
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        var login = Directory.AuthenticateAsync(
            new AuthenticationRequest(user, "", secret, "PLAIN", "imap", new IPEndPoint(IPAddress.Parse("192.0.2.7"), 40_000), false), cancellationToken);
        return await login.AsTask().WaitAsync(TimeSpan.FromMinutes(2), CancellationToken.None);
    }

    public ValueTask DisposeAsync() => Directory.DisposeAsync();
}
