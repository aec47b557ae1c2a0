using System.Net;
using MailProxy.Operations.Admin.SingleProxy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace MailProxy.Operations.Tests;

/// <summary>Tests both ends of the requests to a single proxy, in the form that other versions rely on.</summary>
public sealed class ProxyRequestsTests : IAsyncLifetime
{
    private const string Token = "a-token-of-some-length";

    private readonly TempDirectory _folder = new();
    private readonly WatchedProxy _proxy;
    private readonly AdminClient _client = new(new(AdminToken.Of(Token), null, null, TimeSpan.FromMinutes(1)));
    private readonly List<string> _served = [];
    private readonly NodeWatch _watch;
    private readonly AdminServer _server;

    public ProxyRequestsTests()
    {
        _proxy = new(lockFile: _folder.File("locks.json"));
        _watch = new(_proxy.Node);
        _server = new(new(IPAddress.Loopback, 0), () => AdminToken.Of(Token), null, Map, NullLoggerFactory.Instance);
    }

    private Uri At => new($"http://{_server.EndPoint}");

    public async ValueTask InitializeAsync() => await _server.StartAsync(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        await _watch.DisposeAsync();
        await _proxy.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public void Each_row_is_served_once_and_nothing_else() =>
        Assert.Equal(typeof(ProxyRequests).GetFields().Select(row => $"{row.GetValue(null)}").Order(), _served.Order());

    [Fact]
    public void Parameters_keep_their_names()
    {
        Assert.Equal("?deadline=0", QueryText.Write(new DrainQuery("0")));
        Assert.Equal("?serial=0&key=1", QueryText.Write(new RenewQuery("0", "1")));
        Assert.Equal(
            "?limit=0&user=1&after=2&store=3&client=4&protocol=5",
            QueryText.Write(new SessionsQuery("0", "1", "2", "3", "4", "5")));
        Assert.Equal("?user=0&id=1", QueryText.Write(new KickQuery("0", "1")));
        Assert.Equal("?seconds=0&user=1&client=2", QueryText.Write(new TraceQuery("0", "1", "2")));
        Assert.Equal("?name=0&protocol=1&client=2", QueryText.Write(new WhyQuery("0", "1", "2")));
        Assert.Equal("?part=0", QueryText.Write(new FindQuery("0")));
        Assert.Equal("?user=0&client=1", QueryText.Write(new UnblockQuery("0", "1")));
        Assert.Equal("?user=0", QueryText.Write(new UserQuery("0")));
        Assert.Equal("?user=0&note=1", QueryText.Write(new LockQuery("0", "1")));
        Assert.Equal("?limit=0", QueryText.Write(new LimitQuery("0")));
        Assert.Equal(
            "?limit=0&to=1&from=2&message-id=3&since=4&until=5&operator=6",
            QueryText.Write(new HistoryQuery("0", "1", "2", "3", "4", "5", "6")));
    }

    [Theory]
    [InlineData("GET", "/v1/certificates", 200, """{"node":"proxy-1","certificates":[]}""")]
    [InlineData("POST", "/v1/mail", 200, """{"found":null,""")]
    [InlineData("GET", "/v1/traffic", 200, """{"samples":[],"stores":{}}""")]
    [InlineData("GET", "/v1/problems", 200, """{"node":"proxy-1","isLooking":false,"stores":1,"findings":[],""")]
    [InlineData("GET", "/v1/logins", 200, """{"node":"proxy-1","minutes":[{"minute":"1970-01-01T00:00:00+00:00",""")]
    [InlineData("GET", "/v1/user?name=zo%C3%AB", 200, """{"node":"proxy-1","name":"zo\u00EB",""")]
    [InlineData("GET", "/v1/routes/lost", 200, """[]""")]
    [InlineData("GET", "/v1/places", 200, """{"node":"proxy-1","isFromConsul":false,"epochs":{},"members":[]}""")]
    [InlineData("GET", "/v1/audit", 200, """[{"time":""")]
    [InlineData("POST", "/v1/routes/accept-loss", 200, """{"isDone":false,"isForgottenAtRestart":false}""")]
    [InlineData("POST", "/v1/flush?&USER=a&unknown=b&$id=c", 200, """{"node":"proxy-1","forgotten":2}""")]
    [InlineData("POST", "/v1/sessions/kick?user=&id=a", 200, """{"node":"proxy-1","sessions":1}""")]
    [InlineData("POST", "/v1/flush?user", 400, """{"error":"give user=NAME"}""")]
    [InlineData("POST", "/v1/lock?user=a%0Ab", 400, """{"error":"give user=NAME"}""")]
    [InlineData("GET", "/v1/sessions?limit=", 400, """{"error":"limit takes a number above 0"}""")]
    [InlineData("GET", "/v1/senders?limit=0", 400, """{"error":"limit takes a number from 1 to""")]
    [InlineData("GET", "/v1/trace?user=a&seconds=3601", 400, """{"error":"give user=NAME, client=ADDRESS""")]
    [InlineData("POST", "/v1/mail?since=then", 400, """{"error":"since takes a time""")]
    [InlineData("POST", "/v1/pins/needless", 400, """{"error":"give {\"pins\":{\"USER\":\"STORE\"}}"}""")]
    [InlineData("POST", "/v1/certificates/renew", 409, """{"error":"this node does not use ACME""")]
    public async Task Answers_keep_their_form(string method, string path, int status, string beginning)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(new(method), new Uri(At, path)) { Headers = { Authorization = new("Bearer", Token) } };
        using var response = await http.SendAsync(request);
        Assert.StartsWith(beginning, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(
            (status, "no-store", "application/json; charset=utf-8"),
            ((int)response.StatusCode, $"{response.Headers.CacheControl}", $"{response.Content.Headers.ContentType}"));
    }

    [Fact]
    public async Task A_lock_and_an_unlock_say_whether_they_changed_something()
    {
        Assert.True((await ProxyRequests.Lock.SendAsync(_client, At, new("Zoë+a&b", "by ann"), default)).Value!.IsDone);
        Assert.False((await ProxyRequests.Lock.SendAsync(_client, At, new("zoë+a&b", null), default)).Value!.IsDone);
        Assert.Equal(["zoë+a&b"], (await ProxyRequests.Users.SendAsync(_client, At, new("ë+"), default)).Value);
        Assert.True((await ProxyRequests.Unlock.SendAsync(_client, At, new("zoë+a&b"), default)).Value!.IsDone);
        Assert.False((await ProxyRequests.Unlock.SendAsync(_client, At, new("zoë+a&b"), default)).Value!.IsDone);
    }

    [Fact]
    public async Task A_trace_comes_line_by_line()
    {
        var first = new TaskCompletionSource<AdminTraceLine>();
        using var stop = new CancellationTokenSource();
        var tracing = ProxyRequests.Trace.FollowAsync(_client, At, new(null, "alice", "192.0.2.0/24"), first.SetResult, stop.Token);
        await Eventually.TrueAsync(() => first.Task.IsCompleted);
        Assert.Equal("a LOGIN alice 192.0.2.0/24", (await first.Task).Text);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => tracing);
    }

    private void Map(WebApplication routes)
    {
        var audit = new Audit.AuditTrail("proxy-1", _proxy.Time);
        new AuditEndpoints(audit, NullLogger.Instance).Map(routes);
        new LockEndpoints(_proxy.Node, NullLogger.Instance).Map(routes);
        new DirectoryEndpoints(_proxy.Node, NullLogger.Instance).Map(routes);
        new AdminEndpoints(new FixedAdminNode(), NullLogger.Instance).Map(routes);
        new WatchEndpoints(_watch, audit, NullLogger.Instance).Map(routes);
        _served.AddRange(
            from endpoint in ((IEndpointRouteBuilder)routes).DataSources.SelectMany(source => source.Endpoints).Cast<RouteEndpoint>()
            from method in endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods
            select $"{method} {endpoint.RoutePattern.RawText}");
    }
}
