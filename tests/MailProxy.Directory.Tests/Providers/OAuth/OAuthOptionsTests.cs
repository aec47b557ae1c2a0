using MailProxy.Directory.Pipeline.Chain;
using MailProxy.Directory.Providers.OAuth;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.OAuth;

public sealed class OAuthOptionsTests
{
    public static TheoryData<string, Action<OAuthOptions>> Wrong => new()
    {
        { "Issuer: name the issuer", options => options.Issuer = "" },
        { "Issuer: is not encrypted", options => options.Issuer = "http://login.example.org" },
        { "Issuer: is not an http or https URL", options => options.Issuer = "login" },
        { "Audiences: name the audiences", options => options.Audiences = [] },
        { "JwksUrl: is not an http", options => options.JwksUrl = "file:///etc/keys" },
        { "JwksUrl: must not contain a password", options => options.JwksUrl = "https://user:secret@login.example.org/keys" },
        { "JwksUrl: DiscoveryUrl and JwksUrl exclude",
            options => (options.DiscoveryUrl, options.JwksUrl) = ("https://login.example.org/a", "https://login.example.org/b") },
        { "Algorithms: 'HS256' is not", options => options.Algorithms = ["RS256", "HS256"] },
        { "Algorithms: 'none' is not", options => options.Algorithms = ["none"] },
        { "ClockSkew: give", options => options.ClockSkew = TimeSpan.FromMinutes(6) },
        { "Refresh: give", options => options.Refresh = TimeSpan.FromSeconds(1) },
        { "KeepKeys: give", options => options.KeepKeys = TimeSpan.FromMinutes(1) },
        { "Timeout: give", options => options.Timeout = TimeSpan.Zero },
        { "UserClaim: name", options => options.UserClaim = "" },
        { "Domain: 'a b' is not a domain", options => options.Domain = "a b" },
        { "Domains: 'a b' is not a domain", options => options.Domains = ["a b"] },
        { "Domains: 'staff' knows", options => (options.Users, options.Domains) = ("staff", ["example.org"]) },
        { "Introspection: give ClientId", options => options.Introspection.Urls = ["https://login.example.org/i"] },
        { "Introspection:Urls:0: is not encrypted", options => options.Introspection.Urls = ["http://login.example.org/i"] },
        { "Introspection:Connections: give", options => options.Introspection.Connections = 0 },
        { "Introspection:ClientSecretFile: '/nowhere/secret' cannot", options => options.Introspection.ClientSecretFile = "/nowhere/secret" },
        { "KeyFile: '/nowhere/keys' cannot", options => options.KeyFile = "/nowhere/keys" },
        { "Authorities: '/nowhere/ca.pem' cannot", options => options.Authorities = "/nowhere/ca.pem" },
    };

    [Theory]
    [MemberData(nameof(Wrong))]
    public void Errors_are_reported(string error, Action<OAuthOptions> change)
    {
        var options = Good();
        Assert.Empty(options.Validate("OAuth"));
        change(options);
        Assert.Contains(options.Validate("OAuth"), one => one.StartsWith("OAuth:" + error, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("http://127.0.0.1:8080", false)]
    [InlineData("http://[::1]:8080", false)]
    [InlineData("http://localhost", false)]
    [InlineData("http://login.example.org", true)]
    public void Http_is_allowed_for_this_machine_or_if_configured(string issuer, bool allow)
    {
        var options = Good();
        (options.Issuer, options.AllowHttp) = (issuer, allow);
        Assert.Empty(options.Validate("OAuth"));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("openid email", false)]
    [InlineData("openid imap", true)]
    public void Introspection_without_audiences_needs_a_scope_that_only_mail_has(string scopes, bool isValid)
    {
        var options = new OAuthOptions { Scopes = [.. scopes.Split(' ', StringSplitOptions.RemoveEmptyEntries)] };
        options.Introspection.Urls = ["https://login.example.org/introspect"];
        Assert.Equal(isValid, !options.Validate("OAuth").Any(error => error.StartsWith("OAuth:Audiences: ", StringComparison.Ordinal)));
    }

    [Fact]
    public void Another_provider_of_the_chain_can_have_the_users()
    {
        var alone = new DirectoryOptions { Provider = "oauth", OAuth = Good() };
        Assert.StartsWith("Directory:OAuth:Domains: name your mail domains", Assert.Single(alone.Validate("Directory")), StringComparison.Ordinal);
        alone.OAuth.Users = "file";
        Assert.StartsWith("Directory:OAuth:Users: there is no other provider", Assert.Single(alone.Validate("Directory")), StringComparison.Ordinal);
        var chain = new DirectoryOptions
        {
            Provider = "chain",
            Chain = [new ChainLinkOptions { Provider = "oauth", OAuth = Good() },
                new ChainLinkOptions { Name = "staff", Provider = "static", Static = new() { Password = "{PLAIN}x" } }],
        };
        chain.Chain[0].OAuth.Users = "staff";
        Assert.Empty(chain.Validate("Directory"));
        Assert.Equal(CredentialKinds.Tokens | CredentialKinds.Passwords, chain.Takes);
        foreach (var wrong in new[] { "nobody", "oauth" })
        {
            chain.Chain[0].OAuth.Users = wrong;
            Assert.StartsWith($"Directory:Chain:0:OAuth:Users: '{wrong}' must be", Assert.Single(chain.Validate("Directory")), StringComparison.Ordinal);
        }
    }

    private static OAuthOptions Good() => new() { Issuer = "https://login.example.org/realms/mail", Audiences = ["mail"] };
}
