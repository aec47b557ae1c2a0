using MailProxy.Routing.Consul;
using MailProxy.Routing.Tests.Feed;
using Xunit;

namespace MailProxy.Routing.Tests.Parsing;

public sealed class ConsulOptionsTests
{
    [Theory]
    [InlineData("consul.example:8500", "http://consul.example:8500/", null)]
    [InlineData("http://10.0.0.1:8500", "http://10.0.0.1:8500/", null)]
    [InlineData("https://consul.example", "https://consul.example/", null)]
    [InlineData("[10.0.0.1]:8500", "http://10.0.0.1:8500/", null)]
    [InlineData("[::1]:8500", "http://[::1]:8500/", null)]
    [InlineData("unix:///run/consul.sock", "http://consul.socket/", "/run/consul.sock")]
    public void All_notations_of_addresses_are_read(string text, string uri, string? socket)
    {
        Assert.True(ConsulAddress.TryParse(text, out var address, out var problem), problem);
        Assert.Equal((uri, socket), (address.BaseUri.ToString(), address.SocketPath));
    }

    [Theory]
    [InlineData("")]
    [InlineData("unix://relative")]
    [InlineData("ftp://x")]
    [InlineData("http://user:secret@x")]
    [InlineData("http://x/path")]
    [InlineData("http://")]
    public void Invalid_addresses_are_refused(string text)
    {
        Assert.False(ConsulAddress.TryParse(text, out _, out var problem));
        Assert.NotEmpty(problem);
    }

    [Fact]
    public void A_blocking_query_with_Consuls_jitter_ends_before_a_write_timeout_of_30_seconds() =>
        Assert.InRange((new ConsulOptions().WaitTime * 17 / 16).TotalSeconds, 1, 28);

    [Fact]
    public void Every_mistake_is_reported_at_once_with_its_setting()
    {
        var options = new ConsulOptions
        {
            Address = "ftp://x",
            Token = "a b",
            TokenFile = "/does/not/exist",
            CaFile = "/does/not/exist",
            Prefix = "a//b",
            StoreServiceName = "mail store",
            WaitTime = TimeSpan.FromMinutes(2),
            RequestTimeout = TimeSpan.Zero,
        };
        var problems = options.Validate("Consul").ToList();
        foreach (var setting in new[] { "Address", "Token", "TokenFile", "CaFile", "Prefix", "StoreServiceName", "WaitTime", "RequestTimeout" })
        {
            Assert.Contains(problems, p => p.StartsWith("Consul:" + setting, StringComparison.Ordinal));
        }

        Assert.DoesNotContain(problems, p => p.Contains("a b", StringComparison.Ordinal));
        Assert.Empty(new ConsulOptions().Validate("Consul"));
    }

    [Fact]
    public void Each_setting_without_a_value_has_its_variable()
    {
        var fromEnvironment = ConsulEnvironment.Apply(new ConsulOptions(), name => "of " + name);
        Assert.Equal(
            ["of CONSUL_CAPATH", "of CONSUL_CLIENT_CERT", "of CONSUL_CLIENT_KEY", "of CONSUL_TLS_SERVER_NAME", "of CONSUL_HTTP_AUTH", "of CONSUL_NAMESPACE",
                "of CONSUL_PARTITION"],
            [
                fromEnvironment.CaPath, fromEnvironment.ClientCertificate, fromEnvironment.ClientKey, fromEnvironment.ServerName, fromEnvironment.HttpAuth,
                fromEnvironment.Namespace, fromEnvironment.Partition,
            ]);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("dc1", null)]
    [InlineData("DC1", null)]
    [InlineData("dc2", "belongs to 'dc1'")]
    public async Task A_node_takes_part_in_its_agents_own_datacenter_only(string datacenter, string? problem)
    {
        var handler = new Feed.AnsweringHandler(_ => (200, """[{"Node":{"Node":"server","Datacenter":"dc1"},"Service":{"ID":"consul"},"Checks":[]}]"""));
        var ask = () => ConsulDatacenter.RequireOwnAsync(
            new ConsulOptions { Address = "c.test:1", Datacenter = datacenter }, handler, TimeProvider.System, CancellationToken.None);
        Assert.Equal(problem is null, await Record.ExceptionAsync(ask) is null);
        Assert.Contains(problem ?? "", (await Record.ExceptionAsync(ask))?.Message ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Empty_settings_come_from_Consuls_environment_variables()
    {
        var variables = new Dictionary<string, string?>
        {
            ["CONSUL_HTTP_ADDR"] = "c:1",
            ["CONSUL_HTTP_TOKEN"] = "t",
            ["CONSUL_HTTP_TOKEN_FILE"] = "/t",
            ["CONSUL_CACERT"] = "/ca",
            ["CONSUL_HTTP_SSL"] = "true",
        };
        var fromEnvironment = ConsulEnvironment.Apply(new ConsulOptions(), variables.GetValueOrDefault);
        Assert.Equal(("https://c:1", "t", "/t", "/ca"), (fromEnvironment.Address, fromEnvironment.Token, fromEnvironment.TokenFile, fromEnvironment.CaFile));

        foreach (var (text, address) in new[] { ("TRUE", "https"), ("t", "https"), ("1", "https"), ("false", "http"), ("F", "http"), ("", "http") })
        {
            (variables["CONSUL_HTTP_SSL"], variables["CONSUL_HTTP_ADDR"]) = (text, "http://c:1");
            Assert.Equal(address + "://c:1", ConsulEnvironment.Apply(new ConsulOptions(), variables.GetValueOrDefault).Address);
        }

        Assert.Null(ConsulEnvironment.SslProblem(_ => "True"));
        Assert.Contains("CONSUL_HTTP_SSL: 'yes'", ConsulEnvironment.SslProblem(_ => "yes"), StringComparison.Ordinal);
        var configured = ConsulEnvironment.Apply(new ConsulOptions { Address = "http://d:2", Token = "own", Prefix = "p" }, variables.GetValueOrDefault);
        Assert.Equal(("http://d:2", "own", "", "p"), (configured.Address, configured.Token, configured.TokenFile, configured.Prefix));
        Assert.Equal("127.0.0.1:8500", ConsulEnvironment.Apply(new ConsulOptions(), _ => null).Address);
    }
}
