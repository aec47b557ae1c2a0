using MailProxy.Nodes.Configuration;
using MailProxy.Routing.Consul;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

public sealed class NodeNameTests
{
    // The keys that begin with a dot belong to all proxies.
    [Fact]
    public void A_name_is_refused_or_is_one_segment_of_a_key_of_its_own()
    {
        string[] pieces = ["proxy", "1", ".", "..", ".origin", ".known", "/", "-", "_", " ", "\n", "ü"];
        var random = new Random(1);
        var names = Enumerable.Range(0, 3000).Select(_ => string.Concat(random.GetItems(pieces, random.Next(4))));

        var accepted = names.Where(name => !new NodeOptions { Name = name, HostName = "mail.example.org" }.Validate("Node").Any()).ToList();

        Assert.Contains("proxy.1", accepted);
        Assert.All(accepted, name => Assert.Null(ConsulKey.Problem($"mailproxy/proxies/{name}")));
        Assert.All(accepted, name => Assert.Matches("^[^./][^/]*$", name));
    }
}
