using System.Net;
using System.Net.Sockets;
using System.Text;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Rules;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>Any web application can run behind the proxy. Requests and responses pass through unchanged.</summary>
public sealed class ApplicationTests : HttpTierFixture
{
    private const string Alice = "alice@example.org";

    private bool _isClientsOwn;

    protected override HttpOptions Options { get; } = new()
    {
        Listen = "127.0.0.1:0",
        Admin = "127.0.0.1:0",
        Paths = ["/dav/", "/v1/"],
        Hosts = ["dav.example.org", "127.0.0.1", "bücher.example", "xn--mller-kva.example"],
        UserHeader = "X-Remote-User",
        Origins = ["https://app.example.org"],
    };

    protected override StoreTokenAnswer TokenFor(StoreNode store, string user) => _isClientsOwn ? StoreTokenAnswer.ClientsOwn : StoreTokenAnswer.NotNeeded;

    [Theory]
    [InlineData("/dav/a%2Fb/%C3%BC%20x?q=%2F&r=a+b")]
    [InlineData("/dav/%E4")]
    [InlineData("/dav//twice")]
    [InlineData("/dav")]
    public async Task Host_path_and_cookies_pass_as_they_came(string path)
    {
        var lines = await RawAsync($"GET {path} HTTP/1.1", "Host: dav.example.org:8443", "Cookie: session=1; theme=dark", "Connection: close");
        Assert.Contains($"\"RawTarget\":\"{path.Replace("&", "\\u0026", StringComparison.Ordinal).Replace("+", "\\u002B", StringComparison.Ordinal)}\"", lines, StringComparison.Ordinal);
        Assert.Contains("\"Host\":\"dav.example.org:8443\"", lines, StringComparison.Ordinal);
        Assert.Contains("\"Cookie\":\"session=1; theme=dark\"", lines, StringComparison.Ordinal);
        Assert.Contains("\"X-Remote-User\":\"alice@example.org\"", lines, StringComparison.Ordinal);
        Assert.Contains("Set-Cookie: session=1", lines, StringComparison.Ordinal);
        Assert.Contains("filename=\"Übung.pdf\"", lines, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("xn--bcher-kva.example")]
    [InlineData("xn--mller-kva.example:8443")]
    public async Task A_host_name_with_other_letters_passes_in_its_encoded_form(string host)
    {
        var lines = await RawAsync("GET /dav/ HTTP/1.1", $"Host: {host}", "Connection: close");
        Assert.Contains($"\"Host\":\"{host}\"", lines, StringComparison.Ordinal);
        Assert.Contains($"\"X-Forwarded-Host\":\"{host}\"", lines, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET /dav/ HTTP/1.1", "xn--0.example", 404)]
    [InlineData("GET /elsewhere HTTP/1.1", "dav.example.org", 404)]
    [InlineData("GET /dav/ HTTP/1.1", "www.example.org", 404)]
    [InlineData("GET /davenport HTTP/1.1", "dav.example.org", 404)]
    [InlineData("PROPFIND /.well-known/caldav HTTP/1.1", "dav.example.org", 200)]
    [InlineData("POST /Microsoft-Server-ActiveSync?Cmd=Ping HTTP/1.1", "dav.example.org", 200)]
    [InlineData("GET /dav/../admin HTTP/1.1", "dav.example.org", 404)]
    [InlineData("GET /dav/..%2Fadmin HTTP/1.1", "dav.example.org", 400)]
    [InlineData("GET /dav/%2e%2e%2fadmin HTTP/1.1", "dav.example.org", 400)]
    [InlineData("GET /dav/a..b HTTP/1.1", "dav.example.org", 200)]
    public async Task Only_the_paths_and_hosts_of_the_operators_choice_are_served(string request, string host, int status) =>
        Assert.StartsWith($"HTTP/1.1 {status} ", await RawAsync(request, $"Host: {host}", "Connection: close"), StringComparison.Ordinal);

    [Theory]
    [InlineData("https://app.example.org", HttpStatusCode.NoContent)]
    [InlineData("https://evil.example.net", HttpStatusCode.Unauthorized)]
    public async Task A_browsers_question_for_another_origin_needs_no_password(string origin, HttpStatusCode expected)
    {
        using var question = new HttpRequestMessage(HttpMethod.Options, new Uri(User, "/v1/jmap"));
        question.Headers.Add("Origin", origin);
        question.Headers.Add("Access-Control-Request-Method", "POST");
        question.Headers.Add("Access-Control-Request-Headers", "authorization, content-type");
        using var answer = await SendAsync(question);
        Assert.Equal(expected, answer.StatusCode);
        Assert.Equal(expected == HttpStatusCode.NoContent, answer.Headers.TryGetValues("Access-Control-Allow-Origin", out var allowed));
        Assert.Equal(expected == HttpStatusCode.NoContent ? [origin] : [], allowed ?? []);

        using var request = Request(new Uri(User, "/v1/jmap"), Alice);
        request.Headers.Add("Origin", origin);
        using var got = await SendAsync(request);
        Assert.Equal((HttpStatusCode.OK, expected == HttpStatusCode.NoContent), (got.StatusCode, got.Headers.Contains("Access-Control-Allow-Origin")));
    }

    [Fact]
    public async Task A_store_that_checks_passwords_gets_the_clients_own_and_its_refusal_is_passed_on()
    {
        _isClientsOwn = true;
        var answer = await AnswerAsync(await SendAsync(Request(new Uri(User, "/v1/me"), Alice)));
        Assert.StartsWith("Basic ", answer.Headers["Authorization"], StringComparison.Ordinal);
        var refused = await SendAsync(Request(new Uri(User, "/v1/refused"), Alice));
        Assert.Equal((HttpStatusCode.Unauthorized, "the store's own words"), (refused.StatusCode, await refused.Content.ReadAsStringAsync()));
        Assert.NotEmpty(refused.Headers.WwwAuthenticate);
    }

    // IIS sends a Content-Length with status 204.
    [Theory]
    [InlineData("HTTP/1.1 204 No Content\r\nContent-Length: 11\r\n\r\n", 204)]
    [InlineData("HTTP/1.1 304 Not Modified\r\nContent-Length: 11\r\n\r\n", 304)]
    public async Task An_answer_without_a_body_may_have_a_length(string answer, int status)
    {
        using var store = new TcpListener(IPAddress.Loopback, 0);
        store.Start();
        Router.SetStore("store-3", (IPEndPoint)store.LocalEndpoint, StoreTlsMode.None);
        Router.Pin(Alice, "store-3");
        var response = SendAsync(Request(new Uri(User, "/v1/"), Alice));
        using var connection = await store.AcceptTcpClientAsync().WaitAsync(Patience);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer));
        Assert.Equal(status, (int)(await response).StatusCode);
    }

    // Radicale closes the connection after each answer, but sometimes so late that the proxy has already sent the next request on it.
    [Fact]
    public async Task A_store_that_speaks_http_1_0_gets_a_new_connection_for_each_request()
    {
        using var store = new TcpListener(IPAddress.Loopback, 0);
        store.Start();
        Router.SetStore("store-3", (IPEndPoint)store.LocalEndpoint, StoreTlsMode.None);
        Router.Pin(Alice, "store-3");
        List<TcpClient> open = [];
        for (var number = 0; number < 20; number++)
        {
            var response = SendAsync(Request(new Uri(User, "/v1/"), Alice));
            open.Add(await store.AcceptTcpClientAsync().WaitAsync(Patience));
            await open[^1].GetStream().WriteAsync("HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok"u8.ToArray());
            Assert.Equal("ok", await (await response).Content.ReadAsStringAsync());
        }

        open.ForEach(connection => connection.Dispose());
    }

    [Fact]
    public async Task A_store_may_refuse_a_large_body_before_it_has_read_it()
    {
        using var request = Request(new Uri(User, "/v1/full"), Alice, method: HttpMethod.Put);
        request.Content = new ByteArrayContent(new byte[5_000_000]);
        request.Headers.ExpectContinue = true;
        using var answer = await SendAsync(request);
        Assert.Equal((HttpStatusCode.InsufficientStorage, "no space"), (answer.StatusCode, await answer.Content.ReadAsStringAsync()));
    }

    [Fact]
    public async Task A_request_of_a_held_user_waits_and_goes_to_the_new_store()
    {
        Hold = Patience;
        Router.Outcome = RouteOutcome.Held;
        var request = SendAsync(Request(new Uri(User, "/v1/me"), Alice));
        await Eventually.TrueAsync(() => Router.IsWatched);

        Assert.False(request.IsCompleted);
        Router.Outcome = RouteOutcome.Routed;
        Router.Pin(Alice, "store-2");
        Assert.Equal("store-2", (await AnswerAsync(await request)).Store);
    }

    [Fact]
    public async Task A_running_request_ends_when_its_user_moves()
    {
        var request = SendAsync(Request(new Uri(User, "/v1/wait"), Alice));
        await First!.Waiting.Task.WaitAsync(Patience);
        Router.Pin("bob@example.org", "store-1");
        Assert.False(request.IsCompleted);
        Router.Pin(Alice, "store-2");
        await Assert.ThrowsAsync<HttpRequestException>(() => request);
    }

    [Fact]
    public async Task A_balancers_proxy_header_names_the_client()
    {
        await using var behind = Create(new HttpOptions { Listen = "127.0.0.1:0", ProxyHeader = true, TrustedPeers = ["127.0.0.1"] });
        await behind.StartAsync(CancellationToken.None);
        var port = behind.UserEndPoint!.Port;
        var answer = await RawAsync(port, "PROXY TCP4 203.0.113.7 192.0.2.1 50000 443\r\nGET /v1/me HTTP/1.1", "Host: a", "X-Forwarded-For: 198.51.100.1", "Connection: close");
        Assert.StartsWith("HTTP/1.1 403 ", answer, StringComparison.Ordinal);
        Assert.Empty(await RawAsync(port, "GET /v1/me HTTP/1.1", "Host: a", "Connection: close"));
        await behind.StopAsync(CancellationToken.None);
    }

    private Task<string> RawAsync(params string[] lines) => RawAsync(new UriBuilder(User).Port, lines);

    // Writes the request directly to a socket, because HttpClient would normalize the path.
    private static async Task<string> RawAsync(int port, params string[] lines)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port);
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Alice}:secret"));
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(string.Join("\r\n", [.. lines, $"Authorization: Basic {login}", "", ""])));
        using var reader = new StreamReader(client.GetStream(), Encoding.UTF8);
        return await reader.ReadToEndAsync().WaitAsync(Patience);
    }
}
