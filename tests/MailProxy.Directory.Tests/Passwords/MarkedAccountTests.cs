using System.Text;
using MailProxy.Directory.Providers.Ldap;
using MailProxy.Directory.Scram;
using MailProxy.Directory.Tests.Providers.Ldap;
using MailProxy.Directory.Tests.Providers.OAuth;
using MailProxy.Directory.Tests.Providers.Sql;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests.Passwords;

/// <summary>Alice has a main password, and the application password <c>phone</c>.</summary>
public sealed class MarkedAccountTests
{
    private const string Alice = "alice@example.org";
    private const string Hash = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";

    public static MatrixTheoryData<string, string> Accounts => new(["file", "sqlite", "ldap"], [Hash, $"!{Hash}", "*"]);

    [Theory]
    [MemberData(nameof(Accounts))]
    public async Task A_mark_before_the_hash_closes_each_way_in(string provider, string main)
    {
        using var folder = new TempDirectory();
        await using var server = new LdapDouble();
        server.Add("uid=alice,dc=example,dc=org", ("mail", [Alice]), ("userPassword", [main]), ("appPassword", ["phone::{PLAIN}phone"]));
        await using var directory = provider == "ldap"
            ? await Doubles.StartAsync(server, options => (options.Mode, options.AppPasswords) = (LdapMode.Hash, "appPassword"))
            : await StartAsync(provider, main, folder);

        using var password = new Secret(Encoding.ASCII.GetBytes("phone"));
        var login = new AuthenticationRequest(Alice, "", password, "PLAIN", "imap", null, true);
        var certificate = login with { Mechanism = "EXTERNAL", Proof = new VerifiedProof("certificate") };
        AuthenticationResult[] results =
            [await directory.AuthenticateAsync(login, default), await directory.AuthenticateAsync(certificate, default), await directory.VouchAsync(Alice)];
        var expected = main[0] == '!' ? AuthenticationOutcome.Disabled : AuthenticationOutcome.Authenticated;
        Assert.All(results, result => Assert.Equal(expected, result.Outcome));
    }

    [Fact]
    public async Task A_mark_alone_is_not_described_as_a_hash()
    {
        using var folder = new TempDirectory();
        await using var directory = await StartAsync("file", "*", folder);
        using var password = new Secret(Encoding.ASCII.GetBytes("guess"));
        List<string> trace = [];

        await directory.AuthenticateAsync(new(Alice, "", password, "PLAIN", "imap", null, true) { Trace = trace.Add }, default);

        Assert.Contains(trace, line => line.Contains("password a mark without a hash; {PLAIN}", StringComparison.Ordinal));
    }

    private static async Task<IDirectoryProvider> StartAsync(string provider, string main, TempDirectory folder)
    {
        var options = new ProviderOptions { Provider = provider };
        options.File.Path = folder.File("users.json");
        await File.WriteAllTextAsync(options.File.Path, $$"""
            { "domains": ["example.org"], "users": [{ "name": "alice", "password": "{{main}}", "passwords": [{ "label": "phone", "password": "{PLAIN}phone" }] }] }
            """);
        SqliteFile.Create(options.Sql.Path = folder.File("users.db"));
        options.Sql.UserQuery = $"SELECT @user AS name, '{main}' AS password, '' AS label UNION ALL SELECT @user, '{{PLAIN}}phone', 'phone'";
        var directory = UserDirectoryFactory.CreateProvider(options, NullLoggerFactory.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        return directory;
    }
}
