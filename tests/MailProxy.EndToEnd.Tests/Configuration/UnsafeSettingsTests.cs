using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Settings that would let somebody in are errors of <c>mailproxy check</c>, and their safe neighbours are not.</summary>
public sealed class UnsafeSettingsTests : IDisposable
{
    private const string Service = "Directory:Provider=http Directory:HttpAuth:Urls:0=http://127.0.0.1:9000/auth";
    private const string Static = "Directory:Provider=static Directory:Static:Password={PLAIN}secret";
    private const string Tokens = "Directory:Provider=oauth Directory:OAuth:Issuer=https://login.example.org Directory:OAuth:Audiences:0=mail";
    private const string Master = "Stores:Login=master";
    private const string Submission = "Listeners:0:Protocol=submission";
    private const string Chain = "Directory:Provider=chain Directory:Chain:0:File:Path=users.json "
        + "Directory:Chain:1:Provider=http Directory:Chain:1:HttpAuth:Urls:0=http://127.0.0.1:9000/auth";

    private const string SecondStore = "Routing:Stores:1:Id=two Routing:Stores:1:Address=192.0.2.2 Routing:Stores:1:Ports:imap=143";

    private readonly TempDirectory _folder = new();

    public UnsafeSettingsTests()
    {
        ExampleFiles.Make(_folder);
        File.WriteAllBytes(_folder.File("sign-in.key"), new byte[32]);
        File.WriteAllText(_folder.File("proxy.json"), """
            {
              "Node": { "Name": "proxy-1", "HostName": "mail.example.org" },
              "Listeners": [ { "Protocol": "imap", "Port": 143 } ],
              "Tls": { "Certificate": "tls.crt", "Key": "tls.key", "ClientAuthorities": "stores-ca.pem" },
              "Directory": { "File": { "Path": "users.json" } },
              "Routing": { "Mode": "static", "Stores": [ { "Id": "one", "Address": "192.0.2.1", "Ports": { "imap": 143 } } ] },
              "Stores": { "Login": "password", "MasterUser": "proxy", "MasterPasswordFile": "master.password" }
            }
            """);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Master, "with the login 'master'")]
    [InlineData("Stores:Login=common", "with the login 'common'")]
    [InlineData("Routing:Stores:0:Login=token", "set Routing:Stores:0:Login to password")]
    [InlineData(SecondStore + " Routing:Stores:1:Login=external", "set Routing:Stores:1:Login to password")]
    [InlineData(Submission, "as for one")]
    [InlineData(Submission + " Routing:Stores:0:Ports:submission=587 Submission:Mode=relay", "set Submission:Mode to splice")]
    [InlineData("Authentication:Mechanisms:0=CRAM-MD5", "with CRAM-MD5")]
    [InlineData(Master + " Http:Listen=127.0.0.1:8080 Http:SignIn:KeyFile=sign-in.key", "on the sign-in page")]
    public void A_password_that_nobody_would_check_is_an_error(string settings, string words)
    {
        AssertRefused($"{Service} {settings}", "Directory:HttpAuth:ChecksPasswords", words);
        Assert.Empty(ErrorsOf($"{Service} {settings} Directory:HttpAuth:ChecksPasswords=true"));
    }

    [Theory]
    [InlineData(Service)]
    [InlineData($"{Service} {Master} Routing:Stores:0:Login=password")]
    [InlineData($"{Service} {Submission} Routing:Stores:0:Ports:submission=587")]
    [InlineData($"{Service} {Master} Authentication:Mechanisms:0=EXTERNAL")]
    [InlineData($"{Chain} {SecondStore} Routing:Stores:1:Login=master Routing:DefaultStore=one")]
    public void A_service_may_leave_passwords_to_a_store_that_gets_them(string settings) => Assert.Empty(ErrorsOf(settings));

    [Fact]
    public void A_service_in_a_chain_needs_one_store_that_gets_passwords() =>
        AssertRefused($"{Chain} {Master}", "Directory:Chain:1:HttpAuth:ChecksPasswords", "with the login 'master'");

    [Theory]
    [InlineData("Listeners:0:Protocol=lmtp", "Listeners:0:Address", "Listeners:0:Address=127.0.0.1")]
    [InlineData($"{Static} Listeners:0:Protocol=mx", "Directory:Static:Domains", "Directory:Static:Domains:0=example.org")]
    [InlineData($"{Static} Listeners:0:Protocol=lmtp Listeners:0:Address=::1", "Directory:Static:Domains", "Directory:Static:Domains:0=example.org")]
    [InlineData(Tokens, "Directory:OAuth:Domains", "Directory:OAuth:Domains:0=example.org")]
    [InlineData("Authentication:Mechanisms:0=SCRAM-SHA-256", "Directory:Challenge:KeyFile", "Directory:Challenge:KeyFile=sign-in.key")]
    public void A_setting_without_a_safe_default_is_required(string settings, string setting, string remedy)
    {
        AssertRefused(settings, setting);
        Assert.Empty(ErrorsOf($"{settings} {remedy}"));
    }

    [Fact]
    public void Each_line_to_change_in_a_file_of_the_previous_release_is_named_at_once()
    {
        File.WriteAllText(_folder.File("old.json"), """
            {
              "Node": { "Name": ".proxy", "HostName": "mail.example.org" },
              "Listeners": [ { "Protocol": "lmtp", "Port": 24, "Tls": "none" } ],
              "Authentication": { "Mechanisms": [ "PLAIN", "SCRAM-SHA-256" ] },
              "Directory": {
                "Provider": "static",
                "Static": { "Password": "{PLAIN}secret" }
              },
              "Routing": { "Mode": "static", "Stores": [ { "Id": "one", "Address": "192.0.2.1", "Ports": { "lmtp": 24 } } ] },
              "Stores": { "Login": "password" }
            }
            """);

        var errors = Assert.Throws<InvalidConfigurationException>(() => ConfigurationLoader.Load<ProxyConfig>(_folder.File("old.json"), [])).Errors;

        Assert.Equal(
            ["line 2, Node:Name", "line 3, Listeners:0:Address", "line 5, Directory:Challenge:KeyFile", "line 7, Directory:Static:Domains"],
            errors.Select(error => error.Split(": ")[0]));
    }

    private void AssertRefused(string settings, string setting, string words = "") => Assert.Contains(
        ErrorsOf(settings), error => error.Contains($"{setting}: ", StringComparison.Ordinal) && error.Contains(words, StringComparison.Ordinal));

    private IReadOnlyList<string> ErrorsOf(string settings)
    {
        try
        {
            ConfigurationLoader.Load<ProxyConfig>(_folder.File("proxy.json"), settings.Split(' '));
            return [];
        }
        catch (InvalidConfigurationException exception)
        {
            return exception.Errors;
        }
    }
}
