using System.Text.RegularExpressions;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Hosting;
using MailProxy.Nodes;
using MailProxy.Nodes.Configuration;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>A node writes the errors of its configuration into its log, so they must not repeat a password.</summary>
public sealed class SecretsInErrorsTests : IDisposable
{
    private const string Marker = "Hunter2";

    // The secret stands in place of the asterisk.
    private static readonly string[] Shapes =
    [
        "ann:*", "127.0.0.1:587:ann:*", "127.0.0.1:6379 *", "ann:*@127.0.0.1:1", "https://ann:*@127.0.0.1:1/", "ftp://127.0.0.1:1/?key=*",
        "127.0.0.1:1,127.0.0.1:2,password=*", "Host=127.0.0.1;Password=*", "Authorization: Bearer *", "{PLAIN}*",
    ];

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
    [InlineData("Consul:Address", "ftp://a.example:8501", "'(hidden)' is not")]
    [InlineData("Relay:Smarthost", "swordfish", "'(hidden)' is not")]
    [InlineData("Admin:TokenFile", "swordfish", "there is no file 'FOLDER/(hidden)'")]
    [InlineData("Admin:TokenFile", "admin.token", "there is no file 'FOLDER/admin.token'")]
    [InlineData("Admin:TokenFile", "node.json", "'FOLDER/node.json': the token is")]
    [InlineData("Relay:Authorities", "ca/missing.pem", "There is no file 'FOLDER/ca/missing.pem'")]
    [InlineData("Limits:Idle", "soon", "'soon' is not a time")]
    public void Only_a_files_name_or_a_plain_word_in_a_harmless_setting_is_repeated(string name, string value, string error)
    {
        File.WriteAllText(_folder.File("node.json"), "{}");

        var refusal = Assert.Throws<InvalidConfigurationException>(
            () => ConfigurationLoader.Load<ProxyConfig>(_folder.File("node.json"), [$"{name}={value}"]));

        Assert.Contains($"--set {name}: {error.Replace("FOLDER", _folder.Path, StringComparison.Ordinal)}", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(ProxyConfig))]
    [InlineData(typeof(StoreConfig))]
    [Trait(Tier.Name, Tier.Walk)]
    public async Task No_setting_gets_a_secret_into_what_check_prints(Type type)
    {
        var random = new Random(26);
        var (leaks, refused) = (new List<string>(), 0);
        await File.WriteAllTextAsync(_folder.File("node.json"), type == typeof(ProxyConfig) ? EverySettingTests.Proxy : EverySettingTests.Store);
        await File.WriteAllTextAsync(_folder.File("master.password"), "a-long-master-password");
        foreach (var path in EverySettingTests.Paths(type))
        {
            var isOfSecret = Regex.IsMatch(path, "(Password|Token|Secret|Key)(File)?$");
            foreach (var shape in isOfSecret ? [.. Shapes, "*"] : Shapes)
            {
                // In a query, an "@" begins the name of a parameter, which an error must repeat.
                var marks = path.EndsWith("Query", StringComparison.Ordinal) ? "?:/#,;= '\"%&" : "?@:/#,;= '\"%&";
                var secret = $"{Marker}{random.GetString(marks, random.Next(3))}{Marker}";
                var value = shape.Replace("*", shape == "*" ? Marker : secret, StringComparison.Ordinal);
                var (isRefused, output) = await CheckAsync(type, [.. SettingsThatUse(path), $"{path}={value}"]);
                refused += isRefused ? 1 : 0;
                leaks.AddRange(output.Split('\n').Where(Leaks).Select(line => $"{path}={value} => {line}"));
            }
        }

        Assert.True(leaks.Count == 0, string.Join('\n', leaks.DistinctBy(leak => leak.Split('=')[0])));
        Assert.True(refused > 1_000, $"only {refused} were refused");
    }

    [Theory]
    [InlineData("""{ "Consul": { "Token": tMARKER } }""")]
    [InlineData("""{ "Node": { "Name": foo }, "Consul": { "Token": "MARKER" } }""")]
    [InlineData("""{ "Consul": { "Token": "a"MARKER" } }""")]
    [InlineData("""{ "Consul": { "Token MARKER": "" } }""")]
    public async Task A_mistake_in_the_JSON_does_not_repeat_a_secret(string text)
    {
        await File.WriteAllTextAsync(_folder.File("node.json"), text.Replace("MARKER", Marker, StringComparison.Ordinal));

        var (isRefused, output) = await CheckAsync(typeof(ProxyConfig), []);

        Assert.True(isRefused);
        Assert.False(Leaks(output), output);
    }

    [Theory]
    [Trait(Tier.Name, Tier.Walk)]
    [InlineData("check|--config|FILE|--set|Relay:User|ann:*", "--set number 1: write it as Section:Key=value")]
    [InlineData("check|FILE|--set|Relay:User|ann:*", "no further argument like argument 5")]
    [InlineData("check|--config|FILE|--set|Shared:Servers:0=127.0.0.1:6379|*", "put it in quotation marks")]
    [InlineData("check|FILE|--set|Relay:Smarthost=127.0.0.1:587:ann:*", "Relay:Smarthost: '(hidden)' is not host:port")]
    [InlineData("check|FILE|--set|Log:Level=debug|--set|smtp://ann:*@127.0.0.1:1", "--set number 2")]
    [InlineData("check|FILE|--set|Consul:Token *==", "Consul:(hidden): there is no such setting")]
    [InlineData("check|FILE|--password=*", "no option '--password'")]
    [InlineData("check|FILE|--set|Consul:Token|@*", "(argument 5)")]
    [InlineData("proxy|--config|FILE|--set|Consul:Token|*", "like argument 6")]
    [InlineData("proxy|--config|FILE|--set|Consul:Token|-*", "like argument 6")]
    [InlineData("proxy|--config|FILE|--set|Shared:Servers:0=127.0.0.1:6379 *", "Shared:Servers: '(hidden)' is not")]
    [InlineData("store|--config|FILE|--set|Consul:Token|*", "like argument 6")]
    [InlineData("settings|--config|FILE|--set|Consul:Token|*", "--set number 1")]
    [InlineData("user|why|--config|FILE|--set|Consul:Token|*", "--set number 1")]
    [InlineData("status|--api|127.0.0.1:1:ann:*", "this is not a URL")]
    [InlineData("dev|--stores|ann:*", "(argument 3)")]
    [InlineData("MAILPROXY_API=ann:*@127.0.0.1:1|status", "this is not a URL")]
    [InlineData("CONSUL_HTTP_ADDR=127.0.0.1:1 *|check|FILE", "CONSUL_HTTP_ADDR: '(hidden)'")]
    [InlineData("CONSUL_HTTP_TOKEN_FILE=*|check|FILE", "CONSUL_HTTP_TOKEN_FILE: there is no file")]
    [InlineData("MAILPROXY__Relay__Smarthost=ann *|proxy|--config|FILE", "MAILPROXY__Relay__Smarthost, Relay:Smarthost")]
    public async Task A_secret_on_the_command_line_or_in_the_environment_is_not_repeated(string line, string error)
    {
        await File.WriteAllTextAsync(_folder.File("node.json"), "{}");
        var words = line.Replace("*", Marker, StringComparison.Ordinal).Split('|').Select(word => word == "FILE" ? _folder.File("node.json") : word).ToList();
        var variables = words.TakeWhile(word => char.IsUpper(word[0])).ToList();

        await using var process = MailProxyProcess.StartWithin(["env", .. variables], [.. words.Skip(variables.Count)]);

        Assert.NotEqual(0, await process.ExitAsync());
        Assert.Contains(error, process.Output, StringComparison.Ordinal);
        Assert.False(Leaks(process.Output), process.Output);
    }

    // A refused configuration gives the errors of check. These are the settings that may accept a URL, whose server here refuses connections.
    [Theory]
    [Trait(Tier.Name, Tier.Walk)]
    [InlineData("Admin:Url", "http")]
    [InlineData("Telemetry:Collector", "http")]
    [InlineData("Consul:Address", "http")]
    [InlineData("Directory:HttpAuth:Urls:0", "http")]
    [InlineData("Directory:Ldap:Servers:0", "ldap")]
    [InlineData("Directory:OAuth:JwksUrl", "https")]
    public async Task A_node_that_starts_does_not_log_a_secret_of_a_URL(string path, string scheme)
    {
        using var closed = new HeldPort();
        await File.WriteAllTextAsync(_folder.File("node.json"), EverySettingTests.Proxy);
        foreach (var url in new[] { $"{scheme}://ann:{Marker}@127.0.0.1:{closed.Port}", $"{scheme}://127.0.0.1:{closed.Port}/?key={Marker}" })
        {
            string[] settings = [.. SettingsThatUse(path), $"{path}={url}", "Log:Level=debug"];
            await using var process = MailProxyProcess.Start(
                ["proxy", "--config", _folder.File("node.json"), .. settings.SelectMany(setting => new[] { "--set", setting })]);

            await Eventually.TrueAsync(
                () => process.HasExited || process.CountOf("serves imap") + process.CountOf($"{closed.Port}") > 0, () => process.Output);
            if (!process.HasExited)
            {
                process.Interrupt();
            }

            await process.ExitAsync();
            Assert.False(Leaks(process.Output), process.Output);
        }
    }

    private static bool Leaks(string output) => output.Contains(Marker, StringComparison.OrdinalIgnoreCase);

    // A section that is not in use is not checked.
    private static string[] SettingsThatUse(string path) => path.Split(':') switch
    {
        ["Directory", "Chain", "0", var section, _, ..] when ProviderOf(section) is { } provider =>
            ["Directory:Provider=chain", $"Directory:Chain:0:Provider={provider}"],
        ["Directory", "Ldap", ..] => ["Directory:Provider=ldap", "Directory:Ldap:Base=dc=example"],
        ["Directory", "OAuth", ..] => ["Directory:Provider=oauth", "Directory:OAuth:Issuer=https://127.0.0.1:1", "Directory:OAuth:Audiences:0=mail", "Directory:OAuth:Domains:0=example.org"],
        ["Directory", var section, _, ..] when ProviderOf(section) is { } provider => [$"Directory:Provider={provider}"],
        ["Consul", ..] => ["Routing:Mode=consul"],
        ["Tls", ..] => ["Listeners:0:Tls=implicit"],
        ["Acme", ..] => ["Acme:Server=https://127.0.0.1:1"],
        ["Shared", ..] => ["Shared:Servers:0=127.0.0.1:1"],
        ["Homes", ..] => ["Homes:Write=postgresql"],
        ["Store", "Database", _, ..] => ["Store:Engine=database"],
        _ => [],
    };

    private static string? ProviderOf(string section) => section switch
    {
        "File" or "Ldap" or "OAuth" or "Static" or "Store" => section.ToLowerInvariant(),
        "HttpAuth" => "http",
        "Sql" => "postgresql",
        _ => null,
    };

    // The steps of the command, which contact no server.
    private async Task<(bool IsRefused, string Output)> CheckAsync(Type type, string[] settings)
    {
        try
        {
            if (type == typeof(StoreConfig))
            {
                var store = ConfigurationLoader.Load<StoreConfig>(_folder.File("node.json"), settings, ConfigurationReview.Find);
                StoreHost.Try(store);
                return (false, string.Join('\n', ((INodeConfig)store).Warnings.Concat(RightsReview.FindNotes(store))));
            }

            var proxy = ConfigurationLoader.Load<ProxyConfig>(_folder.File("node.json"), settings, ConfigurationReview.Find);
            await ProxyHost.TryAsync(proxy);
            return (false, string.Join('\n', ((INodeConfig)proxy).Warnings.Concat(proxy.FindNotes())));
        }
        catch (Exception exception)
        {
            return (true, StartFailure.Explain(exception) ?? $"{Marker} crash: {exception.ToString().ReplaceLineEndings(" ")}");
        }
    }
}
