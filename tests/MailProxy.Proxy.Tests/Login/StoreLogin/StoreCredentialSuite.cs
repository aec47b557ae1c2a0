using System.Text;
using MailProxy.Directory;
using MailProxy.Protocols;
using MailProxy.Protocols.Sasl;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Login.AtStore;
using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Proxy.Login.Connect;
using MailProxy.Proxy.Relay;
using MailProxy.Proxy.Sessions;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.StoreLogin;

/// <summary>Tests how the proxy chooses its login method at a store, from the store's catalog entry and from what the client sent.</summary>
public abstract class StoreCredentialSuite(RigTransport on)
{
    private static readonly DirectoryUser Alice = new("alice@example.org", "store-1", new Dictionary<string, string>());

    [Theory]
    [InlineData("token", StoreLoginMethod.Master)]
    [InlineData(null, StoreLoginMethod.Token)]
    public async Task A_token_is_signed_for_the_store_the_user_and_the_protocol(string? login, StoreLoginMethod fallback)
    {
        await using var rig = new ProxyRig(on) { Tokens = new ReadableTokenSigner() };
        rig.Stores.Login = fallback;
        rig.Router.AddStore("store-1", login: login);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await LogInAsync(rig);
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=OAUTHBEARER] store");
        var message = Convert.FromBase64String((await proxy.ExpectAsync("L AUTHENTICATE OAUTHBEARER *")).Split(' ')[3]);
        Assert.Equal(ReadStatus.Done, SaslOAuthBearer.TryParse(message, out var bearer));
        Assert.Equal(("alice@example.org", "store-1/alice~example.org/imap/session"), (bearer!.AuthorizationId, Encoding.ASCII.GetString(bearer.Token)));
        await proxy.SendLineAsync("L OK [CAPABILITY IMAP4rev1] in");
        await client.ExpectAsync("a OK *");
    }

    [Theory]
    [InlineData("token", "set Stores:TokenKeyFile")]
    [InlineData("master", "set Stores:MasterUser")]
    [InlineData("bearer", "the client came by LOGIN with a password")]
    public async Task A_method_that_proxy_or_client_cannot_use_is_a_temporary_failure(string login, string what)
    {
        await using var rig = new ProxyRig(on) { HasMaster = false };
        rig.Router.AddStore("store-1", login: login);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await LogInAsync(rig);
        await client.ExpectAsync("a NO [UNAVAILABLE] *");
        await rig.Log.SeeAsync(entry => entry.Level == LogLevel.Error && entry.Text.Contains("store_refused_login", StringComparison.Ordinal)
            && entry.Text.Contains(what, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("password", "OAUTHBEARER")]
    [InlineData("bearer", "OAUTHBEARER")]
    [InlineData("password", "XOAUTH2")]
    [InlineData("bearer", "XOAUTH2")]
    public void A_clients_token_is_passed_on_as_one_and_never_as_a_password(string login, string mechanism)
    {
        using var attempt = new LoginAttempt("alice@example.org", "", new Secret("tok"u8.ToArray()), mechanism);
        var outcome = Choose(login, Alice, attempt);
        Assert.Equal(StoreLoginMethod.Bearer, outcome.Value?.Method);
        Assert.Same(attempt.Secret, outcome.Value?.Secret);
        outcome.Value!.Dispose();
        Assert.Equal(3, attempt.Secret.Octets.Length);
    }

    [Theory]
    [InlineData("PLAIN")]
    [InlineData("LOGIN")]
    [InlineData("USER")]
    public void A_clients_password_is_replayed_and_never_passed_on_as_a_token(string mechanism)
    {
        using var attempt = new LoginAttempt("alice@example.org", "", new Secret("secret"u8.ToArray()), mechanism);
        Assert.Equal(StoreLoginMethod.Password, Choose("password", Alice, attempt).Value?.Method);
        var outcome = Choose("bearer", Alice, attempt);
        Assert.Equal(ProxyFailure.StoreRefusedLogin, outcome.Failure);
        Assert.Contains(mechanism, outcome.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", outcome.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("password", "PLAIN", "pass word", StoreLoginMethod.Password)]
    [InlineData("password", "OAUTHBEARER", "pass word", StoreLoginMethod.Password)]
    [InlineData("bearer", "PLAIN", "other.token", StoreLoginMethod.Bearer)]
    [InlineData("bearer", "PLAIN", "no token", null)]
    public void The_directorys_replacement_secret_is_used_as_the_method_needs(string login, string mechanism, string instead, StoreLoginMethod? expected)
    {
        using var attempt = new LoginAttempt("alice@example.org", "", new Secret("secret"u8.ToArray()), mechanism);
        var user = Alice with { Login = new StoreCredentials(null, SealedSecret.Seal(Encoding.ASCII.GetBytes(instead), attempt.Secret)) };
        var outcome = Choose(login, user, attempt);
        Assert.Equal(expected, outcome.Value?.Method);
        if (expected is null)
        {
            Assert.Equal(ProxyFailure.StoreRefusedLogin, outcome.Failure);
            return;
        }

        var secret = outcome.Value!.Secret;
        Assert.Equal(instead, Encoding.ASCII.GetString(secret.Octets.Span));
        outcome.Value.Dispose();
        Assert.Equal(0, secret.Octets.Length);
    }

    [Theory]
    [InlineData("password")]
    [InlineData("bearer")]
    public void A_store_that_needs_the_users_own_password_does_not_get_a_masters(string login)
    {
        using var attempt = new LoginAttempt("alice*admin", "", new Secret("secret"u8.ToArray()), "LOGIN");
        var outcome = Choose(login, Alice, attempt, "admin@example.org");
        Assert.Equal(ProxyFailure.StoreRefusedLogin, outcome.Failure);
        Assert.StartsWith(
            "store-1 needs the password or token of alice@example.org, and admin@example.org logged in as this user", outcome.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_login_method_in_the_catalog_is_no_route()
    {
        using var attempt = new LoginAttempt("alice@example.org", "", new Secret("secret"u8.ToArray()), "PLAIN");
        Assert.Equal(ProxyFailure.NoRoute, Choose("kerberos", Alice, attempt).Failure);
    }

    private static Outcome<StoreCredential> Choose(string login, DirectoryUser user, LoginAttempt attempt, string? master = null)
    {
        var node = new StoreNode(
            "store-1", "store-1.example.org", System.Collections.Frozen.FrozenDictionary<StoreService, int>.Empty, StoreTlsMode.None, login, StoreState.Online);
        var settings =
            new ProxySettings(
                "mail.example.org", null, ClearTextPolicy.Always, new LimitOptions(), new StoreLegOptions(), new StoreTlsIdentity(null, null), null,
                new RelayOptions());
        return StoreCredential.For(node, user, master, attempt, settings, "imap", 1);
    }

    private static async Task<DialogueClient> LogInAsync(ProxyRig rig)
    {
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        return client;
    }
}
