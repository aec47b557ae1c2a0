using System.Net;
using MailProxy.Http.Admin;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Http.Tests;

public sealed class ConsoleSignInTests : IAsyncDisposable
{
    private const string Token = "operators-token-1234";
    private const string ReadToken = "readers-token-123456";

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly HttpClient _browser = new(new HttpClientHandler { AllowAutoRedirect = false });
    private AdminToken? _token = AdminToken.Of(Token);
    private AdminServer? _server;

    [Theory]
    [InlineData(Token, "Operator")]
    [InlineData(ReadToken, "Reader")]
    public async Task The_token_decides_what_a_person_may_do(string token, string role)
    {
        await StartAsync();
        using var first = await _browser.GetAsync("/console/stores?x=1");
        Assert.Equal("/console/sign-in?to=%2Fconsole%2Fstores%3Fx%3D1", TargetOf(first));
        using var signedIn = await SignInAsync(token);
        Assert.Equal("/console/stores", TargetOf(signedIn));
        Assert.Equal($"Zoë {role}", await _browser.GetStringAsync("/console"));
    }

    [Fact]
    public async Task A_wrong_token_is_refused()
    {
        await StartAsync();
        using var refused = await SignInAsync("operators-token-1235");
        Assert.StartsWith("/console/sign-in?failed=1", TargetOf(refused), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Redirect, (await _browser.GetAsync("/console")).StatusCode);
    }

    [Fact]
    public async Task A_sign_in_ends_after_a_working_day_and_with_a_new_token()
    {
        await StartAsync();
        using var first = await SignInAsync(Token);
        _time.Advance(TimeSpan.FromHours(12));
        Assert.Equal(HttpStatusCode.Redirect, (await _browser.GetAsync("/console")).StatusCode);

        using var second = await SignInAsync(Token);
        Assert.Equal(HttpStatusCode.OK, (await _browser.GetAsync("/console")).StatusCode);
        _token = AdminToken.Of("another-token-123456");
        Assert.Equal(HttpStatusCode.Redirect, (await _browser.GetAsync("/console")).StatusCode);
    }

    [Fact]
    public async Task The_cookie_is_for_the_console_only_and_a_page_elsewhere_cannot_be_the_target()
    {
        await StartAsync();
        using var signedIn = await SignInAsync(Token, "https://evil.example/console");
        Assert.Equal("/console", TargetOf(signedIn));
        Assert.Contains("httponly", signedIn.Headers.GetValues("Set-Cookie").Single(), StringComparison.OrdinalIgnoreCase);
        Assert.Equal(HttpStatusCode.Unauthorized, (await _browser.GetAsync("/v1/node")).StatusCode);
    }

    [Theory]
    [InlineData("")]
    [InlineData("a.b.c")]
    [InlineData("99999999999.Wm_Dqw.00")]
    [InlineData("99999999999.!!.00")]
    public async Task A_cookie_that_was_made_up_is_refused(string cookie)
    {
        await StartAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/console");
        request.Headers.Add("Cookie", $"mailproxy-console={cookie}");
        using var answer = await _browser.SendAsync(request);
        Assert.Equal(HttpStatusCode.Redirect, answer.StatusCode);
    }

    [Theory]
    [InlineData("http://evil.example", HttpStatusCode.Unauthorized)]
    [InlineData(null, HttpStatusCode.OK)]
    public async Task Without_a_token_a_page_from_elsewhere_can_do_nothing(string? origin, HttpStatusCode status)
    {
        _token = null;
        await StartAsync();
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/sessions/kick?id=s1");
        if (origin is not null)
        {
            request.Headers.Add("Origin", origin);
        }

        using var answer = await _browser.SendAsync(request);
        Assert.Equal(status, answer.StatusCode);
    }

    public async ValueTask DisposeAsync()
    {
        _browser.Dispose();
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    // The header is relative, so that it holds below a path of a reverse proxy.
    private static string TargetOf(HttpResponseMessage answer)
    {
        Assert.StartsWith(".", answer.Headers.Location!.OriginalString, StringComparison.Ordinal);
        return new Uri(answer.RequestMessage!.RequestUri!, answer.Headers.Location).PathAndQuery;
    }

    private Task<HttpResponseMessage> SignInAsync(string token, string to = "/console/stores") => _browser.PostAsync(
        "/console/sign-in/form", new FormUrlEncodedContent(new Dictionary<string, string> { ["name"] = "Zoë", ["token"] = token, ["to"] = to }));

    private async Task StartAsync()
    {
        var readToken = AdminToken.Of(ReadToken);
        var signIn = new ConsoleSignIn(() => _token, () => readToken, _time);
        var extension = new AdminExtension(
            () => readToken, IsOpen: false, signIn, _ => { },
            application => application.MapGet("/console/{*rest}", context => context.Response.WriteAsync($"{context.User.Identity!.Name} {signIn.RoleOf(context.User)}")),
            _ => Task.CompletedTask);
        static void Map(WebApplication routes) => routes.MapPost("/v1/sessions/kick", _ => Task.CompletedTask);
        _server = new AdminServer(new IPEndPoint(IPAddress.Loopback, 0), () => _token, null, Map, NullLoggerFactory.Instance, extension);
        await _server.StartAsync(CancellationToken.None);
        _browser.BaseAddress = new Uri($"http://{_server.EndPoint}");
    }
}
