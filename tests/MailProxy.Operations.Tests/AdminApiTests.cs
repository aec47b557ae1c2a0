using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Operations.Admin.SingleProxy;
using Microsoft.Extensions.Logging;

namespace MailProxy.Operations.Tests;

/// <summary>Tests who may use the admin API, what the API answers, and where the API's client sends the token.</summary>
public sealed class AdminApiTests : IAsyncDisposable
{
    private const string Token = "a-token-of-some-length";
    private const string SecondToken = "the-token-that-comes-next";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly TestAuthority _authority = new();
    private readonly RecordingLogger _log = new();
    private readonly FixedAdminNode _node = new();
    private readonly List<IAsyncDisposable> _parts = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var part in _parts)
        {
            await part.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Bearer")]
    [InlineData("Bearer a-token-of-some-lengtH")]
    [InlineData("Bearer a-token-of-some-length-and-more")]
    [InlineData("Basic a-token-of-some-length")]
    public async Task Without_the_token_every_path_answers_401_and_nothing_happens(string? header)
    {
        var at = await StartAsync(token: true);
        using var http = new HttpClient();
        foreach (var (method, path) in new[]
        {
            (HttpMethod.Get, "/v1/node"), (HttpMethod.Get, "/v1/sessions"), (HttpMethod.Post, "/v1/sessions/kick?user=a"), (HttpMethod.Post, "/v1/drain"),
            (HttpMethod.Post, "/v1/undrain"), (HttpMethod.Post, "/v1/reload"), (HttpMethod.Get, "/nothing"),
        })
        {
            using var request = new HttpRequestMessage(method, new Uri(at, path));
            if (header is not null)
            {
                request.Headers.TryAddWithoutValidation("Authorization", header);
            }

            using var response = await http.SendAsync(request);
            Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
            Assert.Equal("Bearer", response.Headers.WwwAuthenticate.ToString());
        }

        Assert.Empty(_node.Asked);
        Assert.Contains(_log.Entries, entry => entry.Level == LogLevel.Warning && entry.Text.Contains("GET /v1/node", StringComparison.Ordinal));
        Assert.DoesNotContain(_log.Entries, entry => entry.Text.Contains("a-token", StringComparison.Ordinal));
    }

    [Fact]
    public async Task With_the_token_the_client_reads_lists_kicks_drains_and_reloads()
    {
        var at = await StartAsync(token: true);
        using var client = Client(AdminToken.Of(Token));
        Assert.Equal(2, (await ProxyRequests.Node.AskAsync(client, at, default)).Value!.ByStore["store-1"]);
        var session = Assert.Single((await ProxyRequests.Sessions.SendAsync(client, at, new("7", "a+b@example.org", "x", null, null, null), default)).Value!.Sessions);
        Assert.Equal(("a+b@example.org", 1.5, 20L), (session.User, session.Seconds, session.BytesOut));
        Assert.Equal(2, (await ProxyRequests.Kick.SendAsync(client, at, new("a+b&id=1@example.org", null), default)).Value!.Sessions);
        Assert.Equal(1, (await ProxyRequests.Kick.SendAsync(client, at, new(null, "3dsx0bbsj4n98"), default)).Value!.Sessions);
        Assert.Equal(3, (await ProxyRequests.Unblock.SendAsync(client, at, new("a+b@example.org", "2001:db8::1"), default)).Value!.Forgotten);
        Assert.Equal("refusing", (await ProxyRequests.Drain.SendAsync(client, at, new("90"), default)).Value!.State);
        Assert.Equal("refusing", (await ProxyRequests.Drain.SendAsync(client, at, new(Deadline: null), default)).Value!.State);
        Assert.Equal("serving", (await ProxyRequests.Undrain.AskAsync(client, at, default)).Value!.State);
        Assert.Equal(["Node:Name"], (await ProxyRequests.Reload.AskAsync(client, at, default)).Value!.NeedRestart);
        Assert.Equal(
            ["sessions a+b@example.org x 7", "kick user a+b&id=1@example.org", "kick id 3dsx0bbsj4n98", "unblock a+b@example.org 2001:db8::1", "drain 00:01:30",
                "drain "], _node.Asked);
        _node.Trouble = "Cannot listen on 0.0.0.0:143.";
        Assert.Contains("409: Cannot listen on 0.0.0.0:143.", (await ProxyRequests.Undrain.AskAsync(client, at, default)).Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_client_asks_about_a_user_and_about_the_cluster()
    {
        var at = await StartAsync(token: true);
        using var client = Client(AdminToken.Of(Token));
        var user = (await ProxyRequests.User.SendAsync(client, at, new("zoë+x@example.org ", "pop3", "2001:db8::1"), default)).Value!;
        Assert.Equal(("zoë+x@example.org ", "disabled", "store-1"), (user.Name, user.Account.State, user.Route!.Value.GetProperty("store").GetString()));
        Assert.Equal((2, "Thunderbird"), (Assert.Single(user.Refused).Count, user.Refused[0].Program));
        Assert.Equal(["user zoë+x@example.org  pop3 2001:db8::1"], _node.Asked);
        var cluster = (await ProxyRequests.Cluster.AskAsync(client, at, default)).Value!;
        Assert.Equal((7UL, 143), (Assert.Single(cluster.Proxies).Applied, Assert.Single(cluster.Stores).Ports["imap"]));
        Assert.Contains("400: give name=USER", (await ProxyRequests.User.SendAsync(client, at, new("", null, null), default)).Problem, StringComparison.Ordinal);
        Assert.Contains("400: give name=USER", (await ProxyRequests.User.SendAsync(client, at, new("a", "gopher", null), default)).Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/v1/sessions/kick", "user=NAME or id=SESSION")]
    [InlineData("/v1/sessions/kick?user=a&id=b", "user=NAME or id=SESSION")]
    [InlineData("/v1/unblock", "give user=NAME, client=ADDRESS, or both")]
    [InlineData("/v1/unblock?user=a&client=home", "give user=NAME, client=ADDRESS, or both")]
    [InlineData("/v1/drain?deadline=0", "deadline takes 1 to 86400")]
    [InlineData("/v1/drain?deadline=soon", "deadline takes 1 to 86400")]
    public async Task Impossible_requests_are_refused_with_a_reason(string path, string told)
    {
        var at = await StartAsync(token: true);
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);
        using var response = await http.PostAsync(new Uri(at, path), null);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(told, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Empty(_node.Asked);
    }

    [Fact]
    public async Task Where_operators_show_certificates_nobody_else_gets_through_the_handshake()
    {
        var at = await StartAsync(token: false, tls: true);
        using (var none = Client(null, _authority.Authorities))
        {
            Assert.NotNull((await ProxyRequests.Node.AskAsync(none, at, default)).Problem);
        }

        using (var foreign = Client(null, _authority.Authorities, new TestAuthority().Client("operator")))
        {
            Assert.NotNull((await ProxyRequests.Node.AskAsync(foreign, at, default)).Problem);
        }

        // A server certificate from the same CA does not count as an operator's certificate.
        using (var server = Client(null, _authority.Authorities, _authority.Server()))
        {
            Assert.NotNull((await ProxyRequests.Node.AskAsync(server, at, default)).Problem);
        }

        using var right = Client(null, _authority.Authorities, _authority.Client("operator"));
        var answer = await ProxyRequests.Node.AskAsync(right, at, default);
        Assert.True(answer.Value is not null, answer.Problem);
    }

    [Fact]
    public async Task Where_both_are_configured_both_are_asked_for()
    {
        var at = await StartAsync(token: true, tls: true);
        using (var certificate = Client(null, _authority.Authorities, _authority.Client("operator")))
        {
            Assert.Contains("401", (await ProxyRequests.Node.AskAsync(certificate, at, default)).Problem, StringComparison.Ordinal);
        }

        using var both = Client(AdminToken.Of(Token), _authority.Authorities, _authority.Client("operator"));
        Assert.NotNull((await ProxyRequests.Node.AskAsync(both, at, default)).Value);
    }

    [Theory]
    [InlineData("http://192.0.2.1:8083/", "nothing is sent there")]
    [InlineData("http://localhost.example.org:8083/", "nothing is sent there")]
    [InlineData("https://127.0.0.1:8083/", "Admin:Authorities")]
    [InlineData("ftp://127.0.0.1/", "nothing is sent there")]
    public async Task A_token_goes_to_this_machine_or_over_verified_tls_and_nowhere_else(string url, string told)
    {
        using var client = Client(AdminToken.Of(Token));
        Assert.Contains(told, (await ProxyRequests.Node.AskAsync(client, new Uri(url), default)).Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_with_a_certificate_of_another_ca_hears_no_token()
    {
        var at = await StartAsync(token: true, tls: true);
        using var client = Client(AdminToken.Of(Token), new TestAuthority().Authorities, _authority.Client("operator"));
        var problem = (await ProxyRequests.Node.AskAsync(client, at, default)).Problem;
        Assert.Contains("certificate", problem, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(_log.Entries, entry => entry.Text.Contains("refused", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_unreachable_node_is_one_clear_message()
    {
        var at = await StartAsync(token: true);
        await _parts[0].DisposeAsync();
        using var client = Client(AdminToken.Of(Token));
        Assert.StartsWith(at.Authority, (await ProxyRequests.Node.AskAsync(client, at, default)).Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_token_is_a_sign_of_life_and_a_closed_port_is_none()
    {
        var at = await StartAsync(token: true);
        using var first = Client(AdminToken.Of("another-token-of-some-length"));
        Assert.True((await ProxyRequests.Node.AskAsync(first, at, default)).IsAlive);

        using var second = Client(AdminToken.Of(Token));
        var closed = new Uri($"http://127.0.0.1:{HeldPort.Take()}");
        Assert.False((await ProxyRequests.Node.AskAsync(second, closed, default)).IsAlive);
    }

    [Fact]
    public async Task The_time_that_a_node_may_wait_does_not_count_as_silence()
    {
        var request = new ProxyRequest<List<string>>(HttpMethod.Get, "/v1/slow") { NodeWait = TimeSpan.FromHours(1) };
        var node = new HeldNode();
        var at = new Uri("http://127.0.0.1:1");
        using var client = new AdminClient(new AdminClientSettings(null, null, null, TimeSpan.FromMilliseconds(1)) { Network = node });

        var waiting = request.AskAsync(client, at, default);
        Assert.Contains("did not answer", (await ProxyRequests.Node.AskAsync(client, at, default)).Problem, StringComparison.Ordinal);
        node.Answer.SetResult();

        Assert.Equal(["late"], (await waiting).Value);
    }

    [Fact]
    public void A_token_prints_stars_and_a_bad_one_is_not_quoted()
    {
        Assert.Equal("***", AdminToken.Of(Token).ToString());
        Assert.DoesNotContain("sh0rt", AdminToken.Problem("sh0rt"), StringComparison.Ordinal);
        Assert.NotNull(AdminToken.Problem(new string('a', AdminToken.LeastLength - 1)));
        Assert.Null(AdminToken.Problem(new string('a', AdminToken.LeastLength)));
        Assert.Null(AdminToken.Problem(new string('a', AdminToken.MostLength)));
        Assert.NotNull(AdminToken.Problem(new string('a', AdminToken.MostLength + 1)));
        Assert.NotNull(AdminToken.Problem("a token with blanks in it"));
        Assert.Null(AdminToken.Problem(AdminToken.Generate()));
        Assert.True(AdminToken.Of(Token).Is(Token));
        Assert.False(AdminToken.Of(Token).Is(""));
    }

    [Theory]
    [InlineData(Token, true)]
    [InlineData(SecondToken, true)]
    [InlineData(Token + SecondToken, false)]
    public async Task Each_of_two_tokens_is_accepted(string token, bool isAccepted)
    {
        using var client = Client(AdminToken.Of(token));

        Assert.Equal(isAccepted, (await ProxyRequests.Node.AskAsync(client, await StartAsync(token: true), default)).Value is not null);
    }

    [Theory]
    [InlineData("nodes.internal", "nodes.internal", true)]
    [InlineData("nodes.internal", null, false)]
    [InlineData("localhost", "nodes.internal", false)]
    public async Task A_peer_is_dialled_by_address_and_verified_by_the_name(string certified, string? peerName, bool isVerified)
    {
        var at = await StartAsync(token: true, tls: true, certified);
        using var client = new AdminClient(new(AdminToken.Of(Token), _authority.Authorities, _authority.Client("operator"), Patience) { PeerName = peerName });

        Assert.Equal(isVerified, (await ProxyRequests.Node.AskAsync(client, at, default)).Value is not null);
    }

    [Fact]
    public async Task A_node_that_has_got_the_address_of_another_does_not_act_for_it()
    {
        var at = await StartAsync(token: true);
        using var client = Client(AdminToken.Of(Token));

        var answer = await ProxyRequests.Kick.SendAsync(client, NodeName.With(at, "proxy-0"), new("a@example.org", null), default);

        Assert.False(answer.IsAlive);
        Assert.Contains("belongs to proxy-1 now", answer.Problem, StringComparison.Ordinal);
        Assert.Empty(_node.Asked);
        Assert.NotNull((await ProxyRequests.Node.AskAsync(client, NodeName.With(at, "proxy-1"), default)).Value);
    }

    private static AdminClient Client(AdminToken? token, X509Certificate2Collection? authorities = null, X509Certificate2? certificate = null) =>
        new(new AdminClientSettings(token, authorities, certificate, Patience));

    private async Task<Uri> StartAsync(bool token, bool tls = false, params string[] names)
    {
        var server = new AdminServer(
            new IPEndPoint(IPAddress.Loopback, 0), () => token ? AdminToken.Of(Token, AdminToken.Of(SecondToken)) : null, tls ? _ => Handshake(names) : null,
            routes =>
            {
                NodeName.Require(routes, "proxy-1");
                new AdminEndpoints(_node, _log).Map(routes);
            },
            new LoggerFactory([_log.AsProvider()]));
        _parts.Add(server);
        await server.StartAsync(CancellationToken.None);
        return new Uri($"{(tls ? "https" : "http")}://{server.EndPoint}");
    }

    private SslServerAuthenticationOptions Handshake(string[] names)
    {
        var policy =
            new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true
            };
        policy.CustomTrustStore.AddRange(_authority.Authorities);
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(_authority.Server(names), null, offline: true),
            ClientCertificateRequired = true,
            CertificateChainPolicy = policy,
        };
    }

    private sealed class HeldNode : HttpMessageHandler
    {
        public TaskCompletionSource Answer { get; } = new();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Answer.Task.WaitAsync(cancellationToken);
            return new(HttpStatusCode.OK) { Content = new StringContent("""["late"]""") };
        }
    }
}
