using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>A node writes the errors of its configuration into its log, so they must not repeat a password.</summary>
public sealed class SecretsInErrorsTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("file", "Consul:Address", "https://ann:", "@a.example:8501")]
    [InlineData("file", "Relay:Smarthost", "ann@a.example:", "@b.example:587")]
    [InlineData("file", "Telemetry:Collector", "grpc://a.example/?key=", "")]
    [InlineData("file", "Shared:Servers:0", "redis://:", "@a.example")]
    [InlineData("file", "Shared:Servers:0", "a.example:6379,password=", ",ssl=true")]
    [InlineData("file", "Admin:Port", "ann:", "@a.example:8443")]
    [InlineData("ldap", "Directory:Ldap:Servers:0", "ldap://ann:", "@a.example")]
    [InlineData("http", "Directory:HttpAuth:Urls:0", "ann:", "@a.example/auth")]
    [InlineData("oauth", "Directory:OAuth:Issuer", "ann:", "@a.example")]
    public void No_part_of_a_password_in_an_invalid_address_is_repeated(string provider, string name, string before, string after)
    {
        var random = new Random(1);
        File.WriteAllText(_folder.File("node.json"), "{}");
        for (var round = 0; round < 20; round++)
        {
            var password = $"~{random.GetString("~?@:/#,;= '", random.Next(120))}~";
            string[] settings = [$"Directory:Provider={provider}", $"{name}={before}{password}{after}"];

            var refusal = Assert.Throws<InvalidConfigurationException>(
                () => ConfigurationLoader.Load<ProxyConfig>(_folder.File("node.json"), settings));

            Assert.Contains(name.TrimEnd(':', '0'), refusal.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("~", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("https://ann:swordfish@a.example:8501", "https://(hidden)@a.example:8501")]
    [InlineData("ftp://a.example:8501", "ftp://a.example:8501")]
    public void The_rest_of_the_address_is_shown(string written, string shown)
    {
        File.WriteAllText(_folder.File("node.json"), $$"""{ "Consul": { "Address": "{{written}}" } }""");

        var refusal = Assert.Throws<InvalidConfigurationException>(
            () => ConfigurationLoader.Load<ProxyConfig>(_folder.File("node.json"), []));

        Assert.Contains($"line 1, Consul:Address: '{shown}' is not", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CONSUL_HTTP_ADDR=http://ann:swordfish@127.0.0.1:1", "check", "FILE")]
    [InlineData("MAILPROXY_API=ann:swordfish@127.0.0.1:1", "status")]
    [InlineData("UNUSED=", "check", "FILE", "--set", "smtp://ann:swordfish@127.0.0.1:1")]
    public async Task A_password_from_outside_the_file_is_not_repeated(string variable, params string[] words)
    {
        await File.WriteAllTextAsync(_folder.File("node.json"), "{}");
        string[] arguments = [.. words.Select(word => word == "FILE" ? _folder.File("node.json") : word)];

        await using var process = MailProxyProcess.StartWithin(["env", variable], arguments);

        Assert.NotEqual(0, await process.ExitAsync());
        Assert.Contains("(hidden)@127.0.0.1:1", process.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("swordfish", process.Output, StringComparison.Ordinal);
    }
}
