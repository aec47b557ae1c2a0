using System.Text;
using MailProxy.Directory.Pipeline.Cache;
using MailProxy.Directory.Providers.AuthHttp;
using MailProxy.Directory.Tests.Providers.Ldap;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Testing.AuthHttpService;

namespace MailProxy.Directory.Tests.Providers.AuthHttp;

/// <summary>Tests the delays that the service asks for, with a fake clock, and the caching of answers that contain secrets or delays.</summary>
public sealed class HttpWaitTests
{
    private readonly TimerList _time = new();

    [Fact]
    public async Task After_WAIT_the_service_is_asked_again()
    {
        var asked = 0;
        await using var service = new AuthHttpService(_ => ++asked < 3 ? Answer("Auth-Status: WAIT", "Auth-Wait: 7") : Answer("Auth-Status: OK"));
        await using var rig = new HttpAuthRig(new HttpAuthOptions { Urls = [service.Url], Timeout = TimeSpan.FromMinutes(1) }, _time);
        var login = rig.LogInAsync();
        var wait = TimeSpan.FromSeconds(7);
        for (var round = 1; round < 3; round++)
        {
            await Eventually.TrueAsync(() => _time.Timers.Count(length => length == wait) == round);
            Assert.Equal(round, service.Requests.Count);
            _time.Advance(wait);
        }

        Assert.Equal(AuthenticationOutcome.Authenticated, (await login).Outcome);
        Assert.Equal(3, asked);
    }

    [Fact]
    public async Task Endless_WAIT_answers_are_a_temporary_fault()
    {
        await using var service = new AuthHttpService(_ => Answer("Auth-Status: WAIT"));
        await using var rig = new HttpAuthRig(new HttpAuthOptions { Urls = [service.Url], Repeats = 2 });

        var result = await rig.LogInAsync();

        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.EndsWith("it said Auth-Status: WAIT 3 times", result.Detail, StringComparison.Ordinal);
        Assert.Equal(3, service.Requests.Count);
    }

    [Fact]
    public async Task Each_session_can_decrypt_a_cached_secret_with_the_right_password()
    {
        await using var service = new AuthHttpService(request => Answer("Auth-Status: OK", "Auth-User: box", $"Auth-Pass: for-{request["Auth-Pass"]}"));
        await using var rig = new HttpAuthRig(null, service.Url);
        await using var cached = new CachingDirectory("http", rig.Directory, new DirectoryCacheOptions(), _time);

        foreach (var password in new[] { "one", "one", "two", "one" })
        {
            using var secret = new Secret(Encoding.UTF8.GetBytes(password));
            var result = await cached.AuthenticateAsync(new AuthenticationRequest("alice", "", secret, "PLAIN", "imap", null, true), default);
            using var opened = result.User!.Login!.Secret!.Open(secret);
            Assert.Equal($"for-{password}", Encoding.UTF8.GetString(opened.Octets.Span));
        }

        Assert.Equal(2, service.Requests.Count);
    }

    [Fact]
    public async Task Each_session_of_a_shared_request_has_its_own_copy()
    {
        var go = new TaskCompletionSource();
        await using var service = new AuthHttpService(async (_, stop) =>
        {
            await go.Task.WaitAsync(stop);
            return Answer("Auth-Status: OK", "Auth-Pass: other");
        });
        await using var rig = new HttpAuthRig(null, service.Url);
        await using var cached =
            new CachingDirectory("http", rig.Directory, new DirectoryCacheOptions { Positive = TimeSpan.Zero, Negative = TimeSpan.Zero }, _time);
        var sessions = Enumerable.Range(0, 8).Select(async _ =>
        {
            using var secret = new Secret("secret"u8.ToArray());
            var result = await cached.AuthenticateAsync(new AuthenticationRequest("alice", "", secret, "PLAIN", "imap", null, true), default);
            using var opened = result.User!.Login!.Secret!.Open(secret);
            return Encoding.UTF8.GetString(opened.Octets.Span);
        }).ToList();
        go.SetResult();

        Assert.All(await Task.WhenAll(sessions), text => Assert.Equal("other", text));
        Assert.Single(service.Requests);
    }

    [Fact]
    public async Task A_cached_refusal_keeps_its_text_and_delay()
    {
        await using var service = new AuthHttpService(_ => Answer("Auth-Status: Wrong, wait", "Auth-Wait: 4"));
        await using var rig = new HttpAuthRig(null, service.Url);
        await using var cached = new CachingDirectory("http", rig.Directory, new DirectoryCacheOptions(), _time);
        for (var attempt = 0; attempt < 3; attempt++)
        {
            using var secret = new Secret("wrong"u8.ToArray());
            var result = await cached.AuthenticateAsync(new AuthenticationRequest("alice", "", secret, "PLAIN", "imap", null, true), default);
            Assert.Equal(new RefusalWords("Wrong, wait", TimeSpan.FromSeconds(4), null), result.Refusal);
        }

        Assert.Single(service.Requests);
    }

    [Fact]
    public void The_cache_key_has_the_sent_headers_unless_configured_otherwise()
    {
        Assert.Equal(DecidingFacts.All & ~DecidingFacts.LocalAddress, new HttpAuthOptions().Facts);
        Assert.Equal(DecidingFacts.None, new HttpAuthOptions { DecidesBy = ["none"] }.Facts);
        Assert.Equal(DecidingFacts.ClientAddress | DecidingFacts.Attempt, new HttpAuthOptions { DecidesBy = ["clientAddress", "attempt"] }.Facts);
    }
}
