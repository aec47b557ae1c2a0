using System.Net;
using System.Security.Cryptography.X509Certificates;
using MailProxy.MoveApi;
using MailProxy.Store.Access;
using MailProxy.Store.Http;
using MailProxy.Store.Moves;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Serving;
using MailProxy.Transport.Tls;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Moves;

/// <summary>Which certificates may read a user's mail, and which may move users, over real TLS.</summary>
public sealed class TlsMoveTests : IAsyncLifetime
{
    private TestStore _source = null!;
    private TestStore _target = null!;
    private StoreMoves _sourceMoves = null!;
    private StoreHttpServer _server = null!;
    private StoreAccess _access = null!;

    public async ValueTask InitializeAsync()
    {
        _source = await TestStore.OpenAsync();
        _target = await TestStore.OpenAsync();
        await _source.DeliverAsync("over TLS", Alice);
        _sourceMoves = new(_source.Engine, new MoveOptions(), "store-1", () => new HttpClient(), NullLogger.Instance, TimeProvider.System);
        _access = new StoreAccess(new AccessOptions { TrustedClients = { "proxy-1" }, TrustedStores = { "store-2" } });
        var tls = new ServerTls(Certificates.ServerSettings with { Certificates = [Certificates.LocalServer] });
        _server = new(new IPEndPoint(IPAddress.Loopback, 0), "store-1", _source.Engine, _access, tls, NullLoggerFactory.Instance, _sourceMoves);
        await _server.StartAsync(Stop);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _server.DisposeAsync();
        await _sourceMoves.DisposeAsync();
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    [Fact]
    public async Task A_trusted_store_pulls()
    {
        var progress = await PullAsync(Certificates.StoreClient, Certificates.Authorities);
        Assert.Equal((PullPhase.Done, null, 1L), (progress.Phase, progress.Error, progress.Messages));
    }

    [Fact]
    public async Task A_store_that_is_not_trusted_cannot_pull_and_the_error_names_the_setting()
    {
        foreach (var certificate in new[] { Certificates.OtherClient, null })
        {
            var progress = await PullAsync(certificate, Certificates.Authorities);
            Assert.Equal(PullPhase.Failed, progress.Phase);
            Assert.Contains("Access:TrustedStores", progress.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Only_a_trusted_store_learns_who_has_moved()
    {
        using var trusted = Client(Certificates.StoreClient);
        using var other = Client(Certificates.OtherClient);
        Assert.NotNull(await MovedUsers.TryReadAsync(trusted, new(Address), Stop));
        Assert.Null(await MovedUsers.TryReadAsync(other, new(Address), Stop));
    }

    [Fact]
    public async Task A_trusted_name_signed_by_another_CA_is_refused()
    {
        var progress = await PullAsync(Certificates.Strangers, Certificates.Authorities);
        Assert.Equal((PullPhase.Failed, 0L), (progress.Phase, progress.Messages));
    }

    [Fact]
    public async Task A_source_signed_by_another_CA_is_refused()
    {
        var progress = await PullAsync(Certificates.StoreClient, [Certificates.Strangers]);
        Assert.Equal(PullPhase.Failed, progress.Phase);
        Assert.Contains(Address, progress.Error, StringComparison.Ordinal);
        Assert.Equal(PullPhase.Failed, (await PullAsync(Certificates.StoreClient, null)).Phase);
    }

    [Fact]
    public async Task A_store_may_read_and_nothing_else()
    {
        using var http = Client(Certificates.StoreClient);
        var store = new StoreMoveClient(http);
        foreach (var step in (Func<Task>[])
        [
            () => store.GetAsync(Alice, Stop),
            () => store.HoldAsync(Alice, new HoldRequest("m-1", 60), Stop),
            () => store.PurgeLeftBehindAsync(Alice, new("m-1", new("target", [], [])), Stop),
            () => store.PullAsync(Alice, new PullRequest("m-1", Address), Stop),
        ])
        {
            var error = await Assert.ThrowsAsync<StoreMoveException>(step);
            Assert.Equal(HttpStatusCode.Forbidden, error.Status);
            Assert.Contains("Access:TrustedClients", error.Message, StringComparison.Ordinal);
        }

        using var proxy = Client(Certificates.Proxy);
        Assert.Equal(UserServing.Held, (await new StoreMoveClient(proxy).HoldAsync(Alice, new HoldRequest("m-1", 60), Stop)).Serving);
    }

    [Fact]
    public async Task Beside_operators_a_proxy_may_only_ask_for_the_reports()
    {
        _access.UseOperators([Certificates.OtherClient.GetNameInfo(X509NameType.SimpleName, forIssuer: false)]);
        using var ofProxy = Client(Certificates.Proxy);
        using var ofOperator = Client(Certificates.OtherClient);
        var user = $"/moves/users/{Uri.EscapeDataString(Alice)}";
        string[] lines =
        [
            $"GET {user}", $"POST {user}/erase?move=m", $"PUT {user}/fence", $"POST {user}/left-behind", $"GET {user}/export?move=m",
            $"GET {user}/mail", "GET /moves/users", "GET /moves/set-aside/a", "DELETE /moves/set-aside/a", "GET /moves/room", "GET /moves/set-aside",
        ];

        var allowed = new List<string>();
        foreach (var line in lines)
        {
            using var request = new HttpRequestMessage(new(line.Split(' ')[0]), line.Split(' ')[1]);
            using var response = await ofProxy.SendAsync(request, Stop);
            allowed.AddRange(response.StatusCode == HttpStatusCode.Forbidden ? [] : [line]);
        }

        Assert.Equal(["GET /moves/room", "GET /moves/set-aside"], allowed);
        Assert.Equal(PullPhase.Done, (await PullAsync(Certificates.StoreClient, Certificates.Authorities)).Phase);
        Assert.Equal(UserServing.Held, (await new StoreMoveClient(ofOperator).HoldAsync(Alice, new HoldRequest("m-1", 60), Stop)).Serving);
    }

    [Fact]
    public async Task HTTP_answers_503_for_a_held_user_and_421_for_a_fenced_user()
    {
        var hold = (await _sourceMoves.HoldAsync(Alice, "m-1", TimeSpan.FromSeconds(60), Stop)).Hold!;
        using (var held = await AskAsync())
        {
            Assert.Equal((HttpStatusCode.ServiceUnavailable, TimeSpan.FromSeconds(2)), (held.StatusCode, held.Headers.RetryAfter!.Delta));
        }

        await _sourceMoves.FenceAsync(Alice, new FenceRequest("m-1", hold, new("store-2", "store-2.test", 1, 2, 3)), Stop);
        using var left = await AskAsync();
        Assert.Equal(HttpStatusCode.MisdirectedRequest, left.StatusCode);
    }

    private string Address => $"https://127.0.0.1:{_server.Port}/";

    private HttpClient Client(X509Certificate2? certificate)
    {
        var client = PullClients.Create(PullClients.ClientOptions(certificate, Certificates.Authorities), 2);
        client.BaseAddress = new Uri(Address);
        return client;
    }

    private async Task<HttpResponseMessage> AskAsync()
    {
        using var client = Client(Certificates.Proxy);
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/me");
        request.Headers.Add(StoreHttpServer.UserHeader, Alice);
        return await client.SendAsync(request, Stop);
    }

    private async Task<PullProgress> PullAsync(X509Certificate2? certificate, X509Certificate2Collection? authorities)
    {
        await using var moves = new StoreMoves(
            _target.Engine, new MoveOptions(), "store-2", () =>
                PullClients.Create(PullClients.ClientOptions(certificate, authorities), 2), NullLogger.Instance, TimeProvider.System);
        await moves.PullAsync(Alice, "m-1", new Uri(Address), Stop);
        PullProgress progress;
        do
        {
            progress = await moves.GetPullAsync(Alice, "m-1", TimeSpan.FromSeconds(30), Stop);
        }
        while (progress.Phase == PullPhase.Running);
        return progress;
    }
}
