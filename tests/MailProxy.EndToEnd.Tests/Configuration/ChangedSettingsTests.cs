using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

public sealed class ChangedSettingsTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_empty_configuration_has_no_lines()
    {
        Assert.Empty(LinesOf<ProxyConfig>());
        Assert.Empty(LinesOf<StoreConfig>());
    }

    [Theory]
    [InlineData("Log:Level=Warning", "Log:Level = warning")]
    [InlineData("Rehearsal=00:01:30", "Rehearsal = 90s")]
    [InlineData("Listeners:0:Port=993", "Listeners:0:Port = 993")]
    [InlineData("Routing:Stores:0:Ports:imap=143", "Routing:Stores:0:Ports:imap = 143")]
    [InlineData("Directory:Ldap:Servers:0=ldap://a.example", "Directory:Ldap:Servers:0 = ldap://a.example")]
    [InlineData("Consul:Token=swordfish", "Consul:Token = (hidden)")]
    [InlineData("Consul:HttpAuth=ann:swordfish", "Consul:HttpAuth = (hidden)")]
    [InlineData("Directory:Chain:0:Static:Password={PLAIN}swordfish", "Directory:Chain:0:Static:Password = (hidden)")]
    [InlineData("Directory:Sql:ConnectionString=Host=db;Password=swordfish", "Directory:Sql:ConnectionString = (hidden)")]
    [InlineData("Telemetry:Headers:0=Authorization: swordfish", "Telemetry:Headers:0 = (hidden)")]
    [InlineData("Directory:HttpAuth:Urls:0=https://ann:p@ss@a.example/?key=1", "Directory:HttpAuth:Urls:0 = https://(hidden)@a.example/?(hidden)")]
    [InlineData("Consul:Address=ann:swordfish@a.example:8500", "Consul:Address = (hidden)")]
    [InlineData("Relay:Smarthost=a.example:587:ann:swordfish", "Relay:Smarthost = (hidden)")]
    [InlineData("Shared:Servers:0=a.example:6379 swordfish", "Shared:Servers:0 = (hidden)")]
    [InlineData("Relay:Postmaster=ann@a.example", "Relay:Postmaster = ann@a.example")]
    [InlineData("Homes:Query=SELECT a::text WHERE b = @user AND c ? 'd'", "Homes:Query = SELECT a::text WHERE b = @user AND c ? 'd'")]
    public void A_changed_setting_is_listed_without_its_secret(string setting, string line) => Assert.Contains(line, LinesOf<ProxyConfig>(setting));

    [Theory]
    [InlineData("Directory:HttpAuth:Urls:0=https://ann:", "@a.example/auth")]
    [InlineData("Directory:HttpAuth:Urls:0=https://a.example/auth?key=", "")]
    [InlineData("Directory:HttpAuth:Urls:0=a.example:9000/auth?key=", "")]
    [InlineData("Relay:Smarthost=ann@a.example:", "@b.example:587")]
    [InlineData("Shared:Servers:0=redis://:", "@a.example")]
    [InlineData("Shared:Servers:0=a.example:6379,password=", ",ssl=true")]
    public void No_part_of_a_password_in_an_address_is_shown_even_if_the_address_is_invalid(string before, string after)
    {
        var random = new Random(1);
        for (var round = 0; round < 50; round++)
        {
            var password = $"Z{random.GetString("Z?@:/#,;= ", random.Next(8))}Z";
            Assert.DoesNotContain("Z", Assert.Single(LinesOf<ProxyConfig>(before + password + after)), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_setting_that_is_written_with_its_default_is_not_listed() => Assert.Empty(LinesOf<ProxyConfig>("Rehearsal=2s", "Transport=auto"));

    [Fact]
    public async Task The_command_needs_none_of_the_files_that_the_configuration_names()
    {
        File.Copy(Path.Combine(ExampleFiles.Source, "store.json"), _folder.File("store.json"));
        await using var process = MailProxyProcess.Start("settings", _folder.File("store.json"), "--set", "Node:Name=seven");
        Assert.True(await process.ExitAsync() == 0, process.Output);
        Assert.Contains("\nNode:Name = seven\n", process.StandardOutput, StringComparison.Ordinal);
    }

    [Fact]
    public void A_misspelt_setting_is_an_error_and_not_left_out()
    {
        var refusal = Assert.Throws<InvalidConfigurationException>(() => LinesOf<ProxyConfig>("Log:Levle=debug"));
        Assert.Contains("Did you mean Level?", refusal.Message, StringComparison.Ordinal);
    }

    private List<string> LinesOf<T>(params string[] settings)
        where T : class, INodeConfig, new()
    {
        File.WriteAllText(_folder.File("node.json"), "{}");
        return [.. ChangedSettings.LinesOf(ConfigurationLoader.LoadAsWritten<T>(_folder.File("node.json"), settings), _folder.Path)];
    }
}
