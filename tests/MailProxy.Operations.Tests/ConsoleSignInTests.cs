using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Operations.Tests;

public sealed class ConsoleSignInTests : IAsyncDisposable
{
    private const string Token = "operators-token-1234";
    private const string ReadToken = "readers-token-123456";
    private const string OwnToken = "anns-own-token-12345";

    private readonly TempDirectory _folder = new();
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly HttpClient _browser = new(new HttpClientHandler { AllowAutoRedirect = false });
    private AdminToken? _token = AdminToken.Of(Token);
    private NamedToken[] _operators = [new("ann", AdminRole.Operator, AdminToken.Of(OwnToken))];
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
    [InlineData("99999999999.!!.00.00")]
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

    [Fact]
    public async Task A_sign_out_ends_a_copy_of_its_cookie_and_no_other_sign_in_also_after_a_restart()
    {
        await StartAsync();
        var (ended, other) = (await NewCookieAsync(Token), await NewCookieAsync(Token));

        await SendAsync("/console/sign-out", ended);

        Assert.Equal((HttpStatusCode.Redirect, HttpStatusCode.OK), (await SendAsync("/console", ended), await SendAsync("/console", other)));
        await RestartAsync("sign-ins");
        Assert.Equal((HttpStatusCode.Redirect, HttpStatusCode.OK), (await SendAsync("/console", ended), await SendAsync("/console", other)));
    }

    [Fact]
    public async Task A_cookie_does_not_count_at_another_node_which_would_not_learn_of_its_sign_out()
    {
        await StartAsync();
        var cookie = await NewCookieAsync(Token);

        await RestartAsync("other-node");

        Assert.Equal(HttpStatusCode.Redirect, await SendAsync("/console", cookie));
    }

    [Fact]
    public async Task A_sign_out_that_cannot_be_written_still_holds_after_a_restart()
    {
        await StartAsync();
        var cookie = await NewCookieAsync(Token);
        System.IO.Directory.CreateDirectory(_folder.File("sign-ins.new"));

        Assert.Equal(HttpStatusCode.Redirect, await SendAsync("/console/sign-out", cookie));

        await RestartAsync("sign-ins");
        Assert.Equal(HttpStatusCode.Redirect, await SendAsync("/console", cookie));
    }

    [Theory]
    [InlineData("/_blazor", "cookie", Token, "sign-out")]
    [InlineData("/_blazor", "cookie", Token, "second sign-in")]
    [InlineData("/_blazor", "cookie", Token, "expiry")]
    [InlineData("/_blazor", "cookie", Token, "new admin token")]
    [InlineData("/_blazor", "cookie", OwnToken, "new admin token")]
    [InlineData("/_blazor", "cookie", OwnToken, "removal")]
    [InlineData("/_blazor", "cookie", OwnToken, "new own token")]
    [InlineData("/_blazor", "cookie", OwnToken, "lower role")]
    [InlineData("/_blazor", "header", Token, "new admin token")]
    [InlineData("/_blazor", "header", OwnToken, "removal")]
    [InlineData("/api/v1/stream", "header", Token, "new admin token")]
    [InlineData("/api/v1/stream", "header", OwnToken, "removal")]
    [InlineData("/api/v1/stream", "header", OwnToken, "new own token")]
    [InlineData("/api/v1/stream", "header", OwnToken, "lower role")]
    public async Task A_revocation_ends_open_pages_and_streams(string path, string by, string token, string revocation)
    {
        await StartAsync();
        var cookie = await NewCookieAsync(token);
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Add(by == "cookie" ? "Cookie" : "Authorization", by == "cookie" ? cookie : $"Bearer {token}");
        using var client = NewClient();
        using var answer = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var stream = new StreamReader(await answer.Content.ReadAsStreamAsync());
        Assert.Equal("open", await stream.ReadLineAsync());
        _time.Advance(TimeSpan.FromMinutes(1));
        await _lines.Writer.WriteAsync("still open");
        Assert.Equal("still open", await stream.ReadLineAsync());

        await RevokeAsync(revocation, cookie);
        _time.Advance(AccessWatch.Interval);

        await Assert.ThrowsAnyAsync<IOException>(() => stream.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)));
    }

    public async ValueTask DisposeAsync()
    {
        _browser.Dispose();
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Dispose();
    }

    private async Task RevokeAsync(string revocation, string cookie)
    {
        switch (revocation)
        {
            case "sign-out":
                await SendAsync("/console/sign-out", cookie);
                break;
            case "second sign-in":
                await NewCookieAsync(Token, cookie);
                break;
            case "expiry":
                _time.Advance(TimeSpan.FromHours(12));
                break;
            case "new admin token":
                _token = AdminToken.Of("another-token-123456");
                break;
            case "removal":
                _operators = [];
                break;
            case "new own token":
                _operators = [_operators[0] with { Token = AdminToken.Of("another-token-123456") }];
                break;
            default:
                _operators = [_operators[0] with { Role = AdminRole.Reader }];
                break;
        }
    }

    private HttpClient NewClient() =>
        new(new HttpClientHandler { AllowAutoRedirect = false, UseCookies = false }) { BaseAddress = new Uri($"http://{_server!.EndPoint}") };

    private async Task<HttpStatusCode> SendAsync(string path, string cookie)
    {
        using var client = NewClient();
        client.DefaultRequestHeaders.Add("Cookie", cookie);
        using var answer = await client.GetAsync(path);
        return answer.StatusCode;
    }

    private async Task<string> NewCookieAsync(string token, string earlier = "other=1")
    {
        using var client = NewClient();
        client.DefaultRequestHeaders.Add("Cookie", earlier);
        using var answer = await client.PostAsync("/console/sign-in/form", new FormUrlEncodedContent([new("token", token)]));
        return answer.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    private async Task RestartAsync(string file)
    {
        await _server!.DisposeAsync();
        await StartAsync(file);
    }

    private async Task StreamAsync(HttpContext context)
    {
        await context.Response.WriteAsync("open\n");
        await foreach (var line in _lines.Reader.ReadAllAsync(context.RequestAborted))
        {
            await context.Response.WriteAsync(line + "\n");
        }
    }

    // The header is relative, so that it holds below a path of a reverse proxy.
    private static string TargetOf(HttpResponseMessage answer)
    {
        Assert.StartsWith(".", answer.Headers.Location!.OriginalString, StringComparison.Ordinal);
        return new Uri(answer.RequestMessage!.RequestUri!, answer.Headers.Location).PathAndQuery;
    }

    private Task<HttpResponseMessage> SignInAsync(string token, string to = "/console/stores") => _browser.PostAsync(
        "/console/sign-in/form", new FormUrlEncodedContent(new Dictionary<string, string> { ["name"] = "Zoë", ["token"] = token, ["to"] = to }));

    private async Task StartAsync(string file = "sign-ins")
    {
        var readToken = AdminToken.Of(ReadToken);
        var signIn = new ConsoleSignIn(() => _token, () => readToken, _time)
        {
            Operators = () => _operators,
            Open = new OpenSignIns(_folder.File(file), NullLogger.Instance),
        };
        var extension = new AdminExtension(
            () => readToken, IsOpen: false, signIn, _ => { },
            application => application.MapGet("/console/{*rest}", context => context.Response.WriteAsync($"{context.User.Identity!.Name} {signIn.RoleOf(context.User)}")),
            _ => Task.CompletedTask);
        _server = new AdminServer(new IPEndPoint(IPAddress.Loopback, 0), () => _token, null, Map, NullLoggerFactory.Instance, extension);
        await _server.StartAsync(CancellationToken.None);
        _browser.BaseAddress ??= new Uri($"http://{_server.EndPoint}");

        void Map(WebApplication routes)
        {
            routes.MapPost("/v1/sessions/kick", _ => Task.CompletedTask);
            routes.MapGet("/_blazor", StreamAsync);
            routes.MapGet("/api/v1/stream", StreamAsync);
        }
    }
}
