using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Warnings of <c>mailproxy check</c> for problems that appear only after the start.</summary>
public sealed class ReviewTests : IDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = new();

    public ReviewTests() => ExampleFiles.Make(_folder);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("a.example München.example", "A.example", "xn--mnchen-3ya.example", "")]
    [InlineData("a.example b.example", "", "b.example", "")]
    [InlineData("a.example", "a.example", "b.example", "Directory:Store:Domains: add b.example")]
    [InlineData("a.example b.example c.example", "a.example", "b.example", "Routing:Stores: no store has c.example in its Domains")]
    public void A_domain_that_only_one_of_the_two_lists_has_is_an_error(string local, string atDefault, string atOther, string error)
    {
        var config = new ProxyConfig();
        config.Directory.Provider = "store";
        config.Directory.Store.Domains = [.. local.Split(' ')];
        config.Routing.Mode = Routing.RoutingMode.Static;
        config.Routing.DefaultStore = "one";
        config.Routing.Stores.Add(new() { Id = "one", Domains = [.. atDefault.Split(' ', StringSplitOptions.RemoveEmptyEntries)] });
        config.Routing.Stores.Add(new() { Id = "two", Domains = [atOther] });

        Assert.Equal(error, config.Validate().SingleOrDefault(text => text.Contains("Domains", StringComparison.Ordinal), "").Split(',')[0]);
    }

    [Theory]
    [InlineData("proxy.json", "tls.crt", "Tls:Certificate")]
    [InlineData("proxy.json", "proxy-client.crt", "Stores:Tls:ClientCertificate")]
    [InlineData("store.json", "tls.crt", "Tls:Certificate")]
    [InlineData("store.json", "store-client.crt", "Moves:ClientCertificate")]
    public void An_expired_or_expiring_certificate_is_a_warning(string example, string file, string setting)
    {
        Write(file, -1, isClient: setting.Contains("Client", StringComparison.Ordinal));
        Assert.Contains(
            Warnings(example), warning => Regex.IsMatch(warning, $"^line [0-9]+, {setting}: the certificate in '.*{file}' expired at .*, so it is refused.$"));
        Write(file, 5, isClient: setting.Contains("Client", StringComparison.Ordinal));
        Assert.Contains(
            Warnings(example),
            warning => warning.Contains($"{setting}: a certificate in ", StringComparison.Ordinal) && warning.Contains(" ends in ", StringComparison.Ordinal));
    }

    [Fact]
    public void A_certificate_for_the_other_side_of_a_connection_is_a_warning()
    {
        Write("tls.crt", 300, isClient: true);
        Write("proxy-client.crt", 300, isClient: false);
        Assert.Collection(
            Warnings("proxy.json"),
            warning => Assert.Contains(
                "tls.crt' may not be used by a server: its extended key usage is clientAuth only, so it is refused.", warning, StringComparison.Ordinal),
            warning => Assert.Contains(
                "proxy-client.crt' may not be used by a client: its extended key usage is serverAuth only, so it is refused.", warning,
                StringComparison.Ordinal));
    }

    [Fact]
    public void Expired_authorities_are_a_warning()
    {
        File.WriteAllText(_folder.File("stores-ca.pem"), Authority(-1));
        Assert.Contains("Stores:Tls:Authorities: the certificate in ", Assert.Single(Warnings("proxy.json")), StringComparison.Ordinal);
        File.AppendAllText(_folder.File("stores-ca.pem"), Authority(3000));
        Assert.Empty(Warnings("proxy.json"));
    }

    [Fact]
    public void A_key_of_another_certificate_is_an_error_at_the_key()
    {
        File.Copy(_folder.File("proxy-client.key"), _folder.File("tls.key"), overwrite: true);
        Assert.Matches(
            "^line [0-9]+, Tls:Key: The private key in '.*tls.key' does not belong to the certificate in '.*tls.crt'.$", Assert.Single(Errors("proxy.json")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("\n \n")]
    public void An_empty_secret_is_an_error(string text)
    {
        File.WriteAllText(_folder.File("master.password"), text);
        Assert.Matches(
            "^line [0-9]+, Stores:MasterPasswordFile: '.*master.password' is empty: its first line is the password.$",
            Assert.Single(Errors("proxy-dovecot.json")));
    }

    [Fact]
    public void Homes_without_a_store_are_a_warning()
    {
        string[] options = ["Routing:Mode=static", "Routing:Stores:0:Id=Store-1", "Routing:Stores:0:Address=127.0.0.1", "Routing:Stores:0:Ports:imap=143"];
        Assert.Collection(
            Warnings("proxy.json", options),
            warning => Assert.Matches(
                "users.json: line [0-9]+, /users/0/home: the user's home is store-1, and Routing:Stores has no such store; did you mean Store-1\\?", warning),
            warning => Assert.Contains("/users/1/home: the user's home is store-2, and Routing:Stores has no such store", warning, StringComparison.Ordinal));
        Assert.Empty(Warnings("proxy.json"));
    }

    [Fact]
    public void A_store_certificate_for_another_name_is_a_warning()
    {
        Assert.Empty(Warnings("store.json"));
        Assert.Contains(
            "the certificate is not valid for 'store-9.example.org'", Assert.Single(Warnings("store.json", "Node:HostName=store-9.example.org")), StringComparison.Ordinal);
    }

    [Fact]
    public void Typing_errors_are_reported_with_line_and_suggestion()
    {
        File.WriteAllText(
            _folder.File("typos.json"),
            """
            {
              "Node": { "Name": "a", "HostNmae": "mail.example.org" },
              "Listeners": [
                { "Protocol": "imaps", "Port": 993 },
                { "Protocol": "imap", "Port": 143, "Tls": "startls" }
              ],
              "Limits": { "Conections": 5, "Idle": "soon" },
              "Smarthost": "smtp.example.net:587"
            }
            """);
        var errors = Errors("typos.json", "Drain:Grace=x");
        Assert.Contains("line 2, Node:HostNmae: there is no such setting. Did you mean HostName?", errors);
        Assert.Contains(
            "line 4, Listeners:0:Protocol: 'imaps' is not one of imap, pop3, submission, mx, lmtp, sieve; write \"Protocol\": \"imap\", \"Tls\": \"implicit\"",
            errors);
        Assert.Contains("line 5, Listeners:1:Tls: 'startls' is not one of none, starttls, implicit; did you mean starttls?", errors);
        Assert.Contains("line 7, Limits:Conections: there is no such setting. Did you mean Connections?", errors);
        Assert.Contains("line 7, Limits:Idle: 'soon' is not a time like 30s, 5m, 1h or 00:00:30.", errors);
        Assert.Contains("line 8, Smarthost: there is no such setting. Did you mean Relay:Smarthost?", errors);
        Assert.Contains("--set Drain:Grace: 'x' is not a time like 30s, 5m, 1h or 00:00:30.", errors);
    }

    [Fact]
    public void A_time_without_a_unit_means_days_and_is_a_warning()
    {
        var config = ConfigurationLoader.Load<ProxyConfig>(Example("proxy.json"), ["Drain:Grace=1", "Drain:Deadline=1", "Limits:Idle=40m"]);
        Assert.Equal((TimeSpan.FromDays(1), TimeSpan.FromMinutes(40)), (config.Drain.Grace, config.Limits.Idle));
        Assert.Equal(
            ["--set Drain:Grace: '1' means 1 days; write 1d for that, 1s for seconds.",
                "--set Drain:Deadline: '1' means 1 days; write 1d for that, 1s for seconds."],
            ((INodeConfig)config).Warnings);
    }

    private string Example(string name)
    {
        if (!File.Exists(_folder.File(name)))
        {
            File.Copy(Path.Combine(ExampleFiles.Source, name), _folder.File(name));
        }

        return _folder.File(name);
    }

    private IReadOnlyList<string> Errors(string example, params string[] options)
    {
        try
        {
            Warnings(example, options);
            return [];
        }
        catch (InvalidConfigurationException exception)
        {
            return exception.Errors;
        }
    }

    private IList<string> Warnings(string example, params string[] options) => example == "store.json"
        ? ((INodeConfig)ConfigurationLoader.Load<StoreConfig>(Example(example), options, ConfigurationReview.Find)).Warnings
        : ((INodeConfig)ConfigurationLoader.Load<ProxyConfig>(Example(example), options, ConfigurationReview.Find)).Warnings;

    private void Write(string file, int days, bool isClient)
    {
        var (from, to) = (DateTimeOffset.UtcNow.AddDays(days - 365), DateTimeOffset.UtcNow.AddDays(days));
        using var certificate = isClient
            ? _authority.Issuer.IssueClient("proxy-1", from, to)
            : _authority.Issuer.IssueServer("a", ["mail.example.org", "store-1.mail.example.org"], [], from, to);
        using var key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(_folder.File(file), certificate.ExportCertificatePem() + "\n");
        File.WriteAllText(_folder.File(file.Replace(".crt", ".key", StringComparison.Ordinal)), key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    private static string Authority(int days) => Transport.Tls.CertificateIssuer
        .Create(string.Create(CultureInfo.InvariantCulture, $"CA {days}"), DateTimeOffset.UtcNow.AddDays(days - 3650),
            DateTimeOffset.UtcNow.AddDays(days)).Root.ExportCertificatePem() + "\n";
}
