using System.Net;
using System.Text.Json;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Membership;
using Xunit;

namespace MailProxy.Routing.Tests.Watch;

public sealed class ConsulVoterTests
{
    [Theory]
    [InlineData("passing passing passing", "3", 3, 3, "")]
    [InlineData("passing critical passing", null, 2, 3, "server-1")]
    [InlineData("passing passing", "3", 2, 3, "")]
    [InlineData("passing passing passing", "5", 3, 5, "")]
    [InlineData("passing passing", null, 2, 2, "")]
    public async Task A_server_is_missed_also_after_autopilot_has_removed_it(string checks, string? expect, int alive, int expected, string failed)
    {
        using var agent = new Agent(checks.Split(' '), expect);
        var consul = new ConsulClient(new ConsulOptions { Address = "http://127.0.0.1:8500" }, agent, TimeProvider.System);
        using var admin = new ClusterAdmin(consul, "mailproxy", "mail-store");

        var voters = await admin.VotersAsync(CancellationToken.None);

        Assert.Equal((alive, expected, failed), (voters.Alive, voters.Expected, string.Concat(voters.Failed)));
    }

    private sealed class Agent(string[] checks, string? expect) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var servers = checks.Select((status, index) => new
            {
                Node = new { Node = $"server-{index}" },
                Checks = new[] { new { CheckID = "serfHealth", Status = status } },
            });
            var members = checks.Select(_ => new { Status = 1, Tags = new { role = "consul", expect } });
            object body = request.RequestUri!.AbsolutePath == "/v1/agent/members" ? members : servers;
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK)
            {
                Headers = { { "X-Consul-Index", "1" } },
                Content = new StringContent(JsonSerializer.Serialize(body)),
            });
        }
    }
}
