using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using Xunit;

namespace MailProxy.Routing.Tests.Contract;

/// <summary>Services on nodes without an agent, such as the servers of a store.</summary>
public sealed class CatalogContract(ConsulTargets targets) : IClassFixture<ConsulTargets>
{
    private const string Register = "/v1/catalog/register";
    private const string Deregister = "/v1/catalog/deregister";

    private readonly string _name = "contract-" + Guid.NewGuid().ToString("N");

    public static TheoryData<ConsulTarget> Targets => ConsulTargets.All;

    [Theory, MemberData(nameof(Targets))]
    public async Task A_service_of_another_node_is_listed_with_its_checks(ConsulTarget target)
    {
        using var consul = targets.Client(target);
        Assert.Equal((200, "true"), await PutAsync(target, Register, $$$"""
            {"Node":"{{{_name}}}","Address":"10.0.0.1","Service":{"ID":"s1","Service":"{{{_name}}}","Meta":{"imap":"143"}},
             "Checks":[{"Name":"alive","Status":"passing"},{"CheckID":"mail","Name":"mail","ServiceID":"s1"}]}
            """));
        var health = await HealthAsync(consul);
        Assert.Equal((_name, "10.0.0.1", "s1", "143", 1), (health!.Node.Node, health.Node.Address, health.Service.Id, health.Service.Meta!["imap"], health.Service.Weights.Passing));
        Assert.Equal(
            [("alive", "passing", "", ""), ("mail", "critical", "s1", _name)],
            health.Checks.OrderBy(check => check.CheckId, StringComparer.Ordinal)
                .Select(check => (check.CheckId, check.Status, check.ServiceId, check.ServiceName)));

        // Checks stay when the service is registered again without them.
        await PutAsync(target, Register, $$$"""{"Node":"{{{_name}}}","Address":"10.0.0.2","Service":{"Service":"{{{_name}}}","ID":"s1"}}""");
        health = await HealthAsync(consul);
        Assert.Equal(("10.0.0.2", 2), (health!.Node.Address, health.Checks.Count));

        Assert.Equal((200, "true"), await PutAsync(target, Deregister, $$$"""{"Node":"{{{_name}}}","CheckID":"mail"}"""));
        Assert.Equal("alive", Assert.Single((await HealthAsync(consul))!.Checks).CheckId);
        Assert.Equal((200, "true"), await PutAsync(target, Deregister, $$$"""{"Node":"{{{_name}}}","ServiceID":"unknown"}"""));
        Assert.NotNull(await HealthAsync(consul));
        Assert.Equal((200, "true"), await PutAsync(target, Deregister, $$$"""{"Node":"{{{_name}}}","ServiceID":"s1"}"""));
        Assert.Null(await HealthAsync(consul));
        Assert.Equal((200, "true"), await PutAsync(target, Deregister, $$$"""{"Node":"{{{_name}}}"}"""));
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task Bad_registrations_are_refused_with_the_same_words(ConsulTarget target)
    {
        // A real Consul ends two of these texts differently in old versions, such as 1.7.
        string Text(string start, string end) => target == ConsulTarget.Embedded ? start + end : start;
        foreach (var (path, body, status, text) in new[]
        {
            (Register, "{}", 500, "Must provide node"),
            (Register, """{"Address":"10.0.0.1"}""", 500, "Must provide node"),
            (Register, """{"Node":"n"}""", 500, "Must provide address if SkipNodeUpdate is not set"),
            (Register, """{"Node":"n","Address":"10.0.0.1","Service":{"ID":"s"}}""", 500,
                Text("Must provide service name ", "(Service.Service) when service ID is provided")),
            (Register, """{"Node":"n","Address":"10.0.0.1","Service":{"Service":"s"},"Check":{"Name":"x","ServiceID":"nope"}}""", 500,
                Text("Unknown service ", "ID 'nope' for check ID 'x'")),
            (Register, "", 400, "Request decode failed: EOF"),
            (Register, "{", 400, "Request decode failed: "),
            (Deregister, "{}", 500, "Must provide node"),
            (Deregister, "", 400, "Request decode failed: EOF"),
        })
        {
            var answer = await PutAsync(target, path, body);
            Assert.Equal((path, body, status), (path, body, answer.Status));
            Assert.StartsWith(text, answer.Text, StringComparison.Ordinal);
        }

        foreach (var path in new[] { Register, Deregister })
        {
            using var answer = await targets.SendRawAsync(target, HttpMethod.Get, path);
            Assert.Equal((405, "method GET not allowed"), ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync()));
        }
    }

    private async Task<(int Status, string Text)> PutAsync(ConsulTarget target, string path, string body)
    {
        using var content = new StringContent(body);
        using var answer = await targets.SendRawAsync(target, HttpMethod.Put, path, content);
        return ((int)answer.StatusCode, (await answer.Content.ReadAsStringAsync()).Trim());
    }

    private async Task<ServiceHealth?> HealthAsync(ConsulClient consul) =>
        (await consul.Health.ServiceAsync(_name, default, CancellationToken.None)).Value.SingleOrDefault();
}
