using System.Net.Http.Json;
using System.Text.Json;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>Creates clients for the targets. Agents are started once for each test class.</summary>
public sealed class ConsulTargets : IAsyncLifetime
{
    private readonly Dictionary<ConsulTarget, IContractAgent> _started = [];

    /// <summary>The targets. A running Consul is one of them if an environment variable names it.</summary>
    public static TheoryData<ConsulTarget> All
    {
        get
        {
            var all = Restartable;
            if (Environment.GetEnvironmentVariable("CONSUL_HTTP_ADDR") is { Length: > 0 })
            {
                all.Add(new TheoryDataRow<ConsulTarget>(ConsulTarget.Running).WithTrait(Tier.Name, Tier.Servers));
            }

            return all;
        }
    }

    /// <summary>Targets that a test may restart.</summary>
    public static TheoryData<ConsulTarget> Restartable => RestartableIn(Tier.Servers);

    /// <param name="tier">The tier of the row with a real Consul.</param>
    public static TheoryData<ConsulTarget> RestartableIn(string tier) =>
        [
            ConsulTarget.Embedded,
            new TheoryDataRow<ConsulTarget>(ConsulTarget.Started) { Skip = HasConsul ? null : "needs Consul: run tests/install" }
                .WithTrait(Tier.Name, tier),
        ];

    private static bool HasConsul => !Tier.IsQuickRun && ConsulProcess.Binary is not null;

    /// <summary>Returns a unique key prefix that ends in a slash. It must be unique, because a real Consul keeps the keys of earlier runs.</summary>
    public static string NewPrefix() => $"mailproxy-contract/{Guid.NewGuid():N}/";

    /// <summary>A new agent for one test, with a second node that can fail.</summary>
    internal static async Task<IContractAgent> StartAsync(ConsulTarget target) =>
        target == ConsulTarget.Embedded ? await EmbeddedContractAgent.StartAsync() : await StartedContractAgent.StartAsync(withClient: true);

    public async ValueTask InitializeAsync()
    {
        _started[ConsulTarget.Embedded] = await EmbeddedContractAgent.StartAsync();
        if (HasConsul)
        {
            _started[ConsulTarget.Started] = await StartedContractAgent.StartAsync(withClient: false);
        }
    }

    public ConsulOptions Options(ConsulTarget target) =>
        _started.TryGetValue(target, out var agent) ? agent.Options : ConsulEnvironment.Apply(new ConsulOptions(), Environment.GetEnvironmentVariable);

    public ConsulClient Client(ConsulTarget target) => new(Options(target), null, TimeProvider.System);

    /// <summary>Returns a client whose token has these rules. Skips the test if the target has no ACLs, or if the test may not change them.</summary>
    public async Task<ConsulClient> ClientAsync(ConsulTarget target, string rules) => new(await OptionsAsync(target, rules), null, TimeProvider.System);

    /// <summary>Returns the settings for a new token with the given rules.</summary>
    public async Task<ConsulOptions> OptionsAsync(ConsulTarget target, string rules)
    {
        using var policy =
            await SendRawAsync(
                target, HttpMethod.Put, "/v1/acl/policy", JsonContent.Create(new { Name = "contract-" + Guid.NewGuid().ToString("N"), Rules = rules }));
        Assert.SkipWhen(target == ConsulTarget.Running && (int)policy.StatusCode is 401 or 403, "this Consul lets us make no ACL tokens");
        var id = await MemberAsync(policy, "ID");
        using var token = await SendRawAsync(target, HttpMethod.Put, "/v1/acl/token", JsonContent.Create(new { Policies = new[] { new { ID = id } } }));
        return new ConsulOptions { Address = Options(target).Address, Token = await MemberAsync(token, "SecretID") };
    }

    /// <summary>Sends a path exactly as it is written, including dots, and follows no redirect.</summary>
    public async Task<HttpResponseMessage> SendRawAsync(ConsulTarget target, HttpMethod method, string pathAndQuery, HttpContent? body = null)
    {
        var options = Options(target);
        Assert.True(ConsulAddress.TryParse(options.Address, out var address, out _));
        using var http = new HttpClient(ConsulHandler.Create(address, options));
        var exact = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        using var request = new HttpRequestMessage(method, new Uri(address.BaseUri.GetLeftPart(UriPartial.Authority) + pathAndQuery, exact)) { Content = body };
        if (options.Token.Length != 0)
        {
            request.Headers.Add("X-Consul-Token", options.Token);
        }

        return await http.SendAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var agent in _started.Values)
        {
            await agent.DisposeAsync();
        }
    }

    private static async Task<string> MemberAsync(HttpResponseMessage response, string name)
    {
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        using var json = JsonDocument.Parse(text);
        return json.RootElement.GetProperty(name).GetString()!;
    }
}
