using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Text;
using System.Text.Json;
using MailProxy.Http.Autoconfig;
using MailProxy.Http.Health;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>The proxy's HTTP tier on loopback, with two stores.</summary>
public abstract class HttpTierFixture : IAsyncLifetime
{
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    // As in a real proxy, connections use the Linux transport instead of .NET's sockets where it is available.
    private LinuxTransport? _transport;
    private HttpTier? _tier;

    internal FixedDirectory Directory { get; } = new();

    internal FixedRouter Router { get; } = new();

    protected RecordingLogger Log { get; } = new();

    private LoggerFactory Loggers => field ??= new([Log.AsProvider()], new LoggerFilterOptions { MinLevel = LogLevel.Information });

    /// <summary>Health of the stores' addresses.</summary>
    protected StoreHealthMonitor Health => field ??= new(HealthOptions, NullLogger.Instance, Time, new Random(1));

    protected virtual StoreHealthOptions HealthOptions => new();

    protected virtual TimeProvider Time => TimeProvider.System;

    internal TestStore? First { get; private set; }

    internal TestStore? Second { get; private set; }

    protected TestAuthority Authority { get; } = new();

    // The CA that the proxy trusts.
    protected TestAuthority Trusted { get => field ?? Authority; set; }

    protected HttpClient Client { get; } = new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false });

    protected Uri User => new($"http://{_tier!.UserEndPoint}");

    protected Uri Admin => new($"http://{_tier!.AdminEndPoint}");

    protected HttpTier Tier => _tier!;

    protected virtual HttpOptions Options { get; } = new() { Listen = "127.0.0.1:0", Admin = "127.0.0.1:0", AgentCheck = "127.0.0.1:0" };

    protected virtual IReadOnlyList<IReadinessCheck> Checks => [];

    // The listeners that autoconfiguration announces to mail programs.
    protected virtual IReadOnlyList<OfferedService> Mail => [];

    // Returns the token that a store requires for a user's requests, if it requires one.
    protected virtual StoreTokenAnswer TokenFor(StoreNode store, string user) => StoreTokenAnswer.NotNeeded;

    // How long requests wait while their user is being moved.
    protected TimeSpan Hold { get; set; }

    protected Transport.Connections.SourceAddresses? Sources { get; set; }

    protected System.Collections.Concurrent.ConcurrentQueue<Users.RequestOutcome> Outcomes { get; } = [];

    protected AgentReport Report { get; set; } = new(AgentState.Ready);

    // Null for the budget of the process.
    protected virtual Transport.PreLogin.PreLoginBudget? Budget => null;

    // If false, the transport uses epoll, as in containers that forbid io_uring.
    protected virtual bool MayRing => true;

    public async ValueTask InitializeAsync()
    {
        _transport = LinuxSupport.Problem is null ? new LinuxTransport(reactors: 2, mayRing: MayRing) : null;
        First = await TestStore.StartAsync("store-1", Authority);
        Second = await TestStore.StartAsync("store-2", Authority);
        Router.SetStore("store-1", First.EndPoint);
        Router.SetStore("store-2", Second.EndPoint);
        Router.Pin("alice@example.org", "store-1");
        Router.Pin("bob@example.org", "store-2");
        _tier = Create(Options);
        await _tier.StartAsync(CancellationToken.None);
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        Client.Dispose();
        await _tier!.StopAsync(CancellationToken.None);
        await _tier.DisposeAsync();
        await First!.DisposeAsync();
        await Second!.DisposeAsync();
        Health.Dispose();
        _transport?.Dispose();
    }

    // The certificate for new TLS handshakes.
    protected SslStreamCertificateContext Certificate { get => field ??= SslStreamCertificateContext.Create(Authority.Server(), null, offline: true); set; }

    internal HttpTier Create(HttpOptions options)
    {
        var stores = new StoreHttpClientSettings(address => Trusted.ClientSettings(address.Host, Authority.Client("proxy-1")), TokenFor)
        {
            Hold = () => Hold,
            Trust = () => Trusted,
            Sources = _ => Sources,
        };
        var users = new UserTrafficParts(Directory, Router, stores)
        {
            TlsFor = (_, _) => new SslServerAuthenticationOptions { ServerCertificateContext = Certificate },
            Health = Health,
            Mail = Mail,
            Ended = end => Outcomes.Enqueue(end.Outcome),
            Transport = _transport,
            Budget = Budget,
        };
        return new(options, users, Checks, () => Report, Loggers, Time);
    }

    protected static HttpRequestMessage Request(Uri uri, string user, string password = "secret", HttpMethod? method = null)
    {
        var request = new HttpRequestMessage(method ?? HttpMethod.Get, uri);
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
        return request;
    }

    internal static async Task<TestStore.Answer> AnswerAsync(HttpResponseMessage response)
    {
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var answer = JsonSerializer.Deserialize<TestStore.Answer>(await response.Content.ReadAsStringAsync())!;
        // HTTP/2 sends header names in lower case.
        return answer with { Headers = new Dictionary<string, string>(answer.Headers, StringComparer.OrdinalIgnoreCase) };
    }

    protected Task<HttpResponseMessage> SendAsync(HttpRequestMessage request) => Client.SendAsync(request).WaitAsync(Patience);

    protected static async Task RefusedForNowAsync(HttpResponseMessage response)
    {
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.True(response.Headers.RetryAfter?.Delta > TimeSpan.Zero);
        Assert.Equal("Temporary failure, please try again later.\n", await response.Content.ReadAsStringAsync());
    }
}
