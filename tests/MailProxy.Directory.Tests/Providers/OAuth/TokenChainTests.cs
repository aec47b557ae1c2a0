using System.Text;
using System.Text.Json;
using MailProxy.Directory.Pipeline.Cache;
using MailProxy.Directory.Pipeline.Chain;
using MailProxy.Directory.Providers.AuthHttp;
using MailProxy.Directory.Providers.OAuth;
using MailProxy.Directory.Tests.Providers.Sql;
using MailProxy.Testing;
using MailProxy.Testing.OAuth;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.OAuth;

/// <summary>Tokens and passwords in one directory, with throttle and caches as in a node.</summary>
public sealed class TokenChainTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 11, 27, 12, 0, 0, TimeSpan.Zero));
    private readonly TempDirectory _folder = new();
    private TestIssuer _issuer = null!;

    public async ValueTask InitializeAsync()
    {
        _issuer = await TestIssuer.StartAsync(_time);
        await System.IO.File.WriteAllTextAsync(_folder.File("secret"), TestIssuer.ClientSecret);
        await System.IO.File.WriteAllTextAsync(_folder.File("users.json"), JsonSerializer.Serialize(new
        {
            domains = new[] { "example.org" },
            users = new object[]
            {
                new { name = "alice@example.org", password = "{PLAIN}secret", home = "store-7", aliases = new[] { "al@example.org" } },
                new { name = "root@example.org", password = "{PLAIN}secret", mayActAs = new[] { "alice@example.org" } },
                new { name = "bob@example.org", password = "{PLAIN}secret", disabled = true },
                new { name = "carol@example.org", password = "{PLAIN}secret", expired = true },
                new { name = "dave@example.org", password = "{PLAIN}secret", attributes = new { protocols = "pop3" } },
            },
        }));
    }

    public async ValueTask DisposeAsync()
    {
        await _issuer.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("alice@example.org", AuthenticationOutcome.Authenticated)]
    [InlineData("al@example.org", AuthenticationOutcome.Authenticated)]
    [InlineData("bob@example.org", AuthenticationOutcome.Disabled)]
    [InlineData("carol@example.org", AuthenticationOutcome.Authenticated)]
    [InlineData("dave@example.org", AuthenticationOutcome.NotAuthorized)]
    [InlineData("eve@example.org", AuthenticationOutcome.NoSuchUser)]
    public async Task The_provider_with_the_users_decides_who_may_log_in(string user, AuthenticationOutcome expected)
    {
        await using var directory = await StartAsync(Chain());
        var result = await ByTokenAsync(directory, _issuer.Token(user: user));
        Assert.Equal(expected, result.Outcome);
        Assert.Equal(expected != AuthenticationOutcome.Authenticated, result.LastChallenge is not null);
        if (user.StartsWith("al", StringComparison.Ordinal))
        {
            Assert.Equal(("alice@example.org", "store-7"), (result.User!.Name, result.User.Home));
        }
    }

    [Theory]
    [InlineData("alice@example.org", "AL@example.org", true)]
    [InlineData("al@example.org", "alice@example.org", true)]
    [InlineData("alice@example.org", "al", true)]
    [InlineData("alice@example.org", "carol@example.org", false)]
    [InlineData("alice@example.org", "bob@example.org", false)]
    [InlineData("alice@example.org", "eve@example.org", false)]
    [InlineData("alice@example.org", "alice+x@example.org", false)]
    [InlineData("carol@example.org", "al@example.org", false)]
    [InlineData("root@example.org", "alice@example.org", false)]
    [InlineData("eve@example.org", "alice@example.org", false)]
    [InlineData("eve@example.org", "mallory@example.org", false)]
    public async Task The_name_beside_a_token_may_be_any_name_of_the_same_user(string owner, string written, bool isSame)
    {
        var sql = Chain();
        SqliteFile.Create(_folder.File("users.db"));
        sql.Chain[1] = new ChainLinkOptions { Name = "staff", Provider = "sqlite", Sql = new() { Path = _folder.File("users.db"), DefaultDomain = "example.org" } };
        sql.Chain[1].Sql.UserQuery = "SELECT name, password FROM users WHERE name = replace(@user, 'al@', 'alice@')";
        var token = _issuer.Token(user: owner);
        foreach (var options in new[] { Chain(), sql })
        {
            await using var directory = await StartAsync(options);

            // The first login puts the token into the cache.
            await ByTokenAsync(directory, token);
            var result = await ByTokenAsync(directory, token, written);
            Assert.Equal(isSame ? (AuthenticationOutcome.Authenticated, "alice@example.org") : (AuthenticationOutcome.NotAuthorized, null), (result.Outcome, result.User?.Name));
        }
    }

    [Theory]
    [InlineData("alice@example.org", "alice+x@example.org", AuthenticationOutcome.Authenticated)]
    [InlineData("alice+x@example.org", "", AuthenticationOutcome.NotAuthorized)]
    [InlineData("alice+x@example.org", "alice@example.org", AuthenticationOutcome.NotAuthorized)]
    [InlineData("bob@example.org", "alice@example.org", AuthenticationOutcome.NotAuthorized)]
    public async Task A_token_for_an_address_does_not_open_the_mailbox_that_gets_its_mail(string owner, string written, AuthenticationOutcome expected)
    {
        // The service has a catch-all address that leads to alice.
        _issuer.Instead = context =>
        {
            (context.Response.Headers["Auth-Status"], context.Response.Headers["Auth-User"]) = ("OK", "alice@example.org");
            return Task.FromResult(context.Request.Path == "/auth");
        };
        foreach (var lookUp in new[] { HttpLookUp.None, HttpLookUp.Auth })
        {
            var options = Chain();
            options.Chain[1] = new ChainLinkOptions { Name = "staff", Provider = "http" };
            options.Chain[1].HttpAuth = new() { Urls = [_issuer.Url + "/auth"], Domains = ["example.org"], LookUp = lookUp };
            await using var directory = await StartAsync(options);
            Assert.Equal(expected, (await ByTokenAsync(directory, _issuer.Token(user: owner), written)).Outcome);
        }
    }

    [Theory]
    [InlineData("10.0.0.0/8", AuthenticationOutcome.NotAuthorized)]
    [InlineData("192.0.2.0/24", AuthenticationOutcome.Authenticated)]
    [InlineData("", AuthenticationOutcome.NotAuthorized)]
    public async Task Access_rules_can_come_from_the_token(string nets, AuthenticationOutcome expected)
    {
        await using var directory = await StartAsync(Chain());
        Assert.Equal(expected, (await ByTokenAsync(directory, _issuer.Token(claims => claims["allow_nets"] = nets))).Outcome);
    }

    [Fact]
    public async Task Passwords_and_addresses_go_to_the_other_providers()
    {
        await using var directory = await StartAsync(Chain());
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByPasswordAsync(directory, "secret")).Outcome);
        Assert.Equal(AuthenticationOutcome.WrongPassword, (await ByPasswordAsync(directory, _issuer.Token())).Outcome);
        Assert.Equal(LookupOutcome.Found, (await directory.LookUpAsync("alice@example.org", default)).Outcome);
        Assert.Equal(LookupOutcome.NoSuchUser, (await directory.LookUpAsync("eve@example.org", default)).Outcome);
    }

    [Theory]
    [InlineData("static")]
    [InlineData("file")]
    public async Task A_token_is_never_used_as_a_password(string provider)
    {
        var options = provider == "static"
            ? new DirectoryOptions { Provider = "static", Static = new() { Password = "{PLAIN}secret" } }
            : new DirectoryOptions { Provider = "file", File = new() { Path = _folder.File("users.json") } };
        await using var directory = await StartAsync(options);
        Assert.NotEqual(AuthenticationOutcome.Authenticated, (await ByTokenAsync(directory, "secret", "alice@example.org")).Outcome);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByPasswordAsync(directory, "secret")).Outcome);
    }

    [Theory]
    [InlineData("alice@example.org", AuthenticationOutcome.Authenticated)]
    [InlineData("eve@example.org", AuthenticationOutcome.Authenticated)]
    [InlineData("bob@example.org", AuthenticationOutcome.Disabled)]
    [InlineData("eve@elsewhere.example", AuthenticationOutcome.NotAuthorized)]
    public async Task An_issuer_with_its_own_users_admits_only_its_domains_and_nobody_who_is_disabled(string user, AuthenticationOutcome expected)
    {
        var options = Chain();
        (options.Chain[0].OAuth.Users, options.Chain[0].OAuth.Domains) = ("", ["example.org"]);
        options.Chain.Reverse();
        await using var directory = await StartAsync(options);
        Assert.Equal(expected, (await ByTokenAsync(directory, _issuer.Token(user: user))).Outcome);
    }

    [Theory]
    [InlineData(null, AuthenticationOutcome.Authenticated)]
    [InlineData("wiki", AuthenticationOutcome.NotAuthorized)]
    public async Task A_scope_stands_in_for_the_audience_only_if_the_token_names_none(string? audience, AuthenticationOutcome expected)
    {
        var options = Chain();
        (options.Chain[0].OAuth.Audiences, options.Chain[0].OAuth.Scopes) = ([], ["imap"]);
        options.Chain[0].OAuth.Introspection = new() { Urls = [_issuer.Url + "/introspect"], ClientId = "mail", ClientSecretFile = _folder.File("secret") };
        _issuer.Instead = async context =>
        {
            var answer = new Dictionary<string, object?> { ["active"] = true, ["email"] = "alice@example.org", ["scope"] = "imap", ["aud"] = audience };
            await context.Response.WriteAsJsonAsync(answer.Where(claim => claim.Value is not null).ToDictionary());
            return true;
        };
        await using var directory = await StartAsync(options);
        Assert.Equal(expected, (await ByTokenAsync(directory, "opaque")).Outcome);
    }

    [Fact]
    public async Task An_issuer_is_trusted_only_for_its_domains()
    {
        var options = Chain();
        options.Chain[0].Domains = ["example.net"];
        await using var directory = await StartAsync(options);
        Assert.Equal(AuthenticationOutcome.NotAuthorized, (await ByTokenAsync(directory, _issuer.Token())).Outcome);
        Assert.Equal(AuthenticationOutcome.NoSuchUser, (await ByTokenAsync(directory, _issuer.Token(), "alice@example.org")).Outcome);
    }

    [Fact]
    public async Task Tokens_go_to_their_issuers_provider_and_a_broken_one_does_not_block_others()
    {
        await using var other = await TestIssuer.StartAsync(_time);
        other.Instead = context =>
        {
            context.Abort();
            return Task.FromResult(true);
        };
        var options = Chain();
        options.Chain.Insert(
            0, new ChainLinkOptions { Name = "other", Provider = "oauth", OAuth = new() { Issuer = other.Url, Audiences = ["mail"], Users = "staff" } });
        await using var directory = await StartAsync(options);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByTokenAsync(directory, _issuer.Token())).Outcome);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await ByTokenAsync(directory, other.Token())).Outcome);
    }

    [Fact]
    public async Task Wrong_tokens_delay_their_address_but_not_the_user()
    {
        var options = Chain();
        options.Guard.Free = 1;
        await using var directory = await StartAsync(options);
        for (var number = 0; number < 13; number++)
        {
            Assert.Equal(AuthenticationOutcome.WrongPassword, (await ByTokenAsync(directory, $"guess-{number}.b.c", "alice@example.org")).Outcome);
        }

        // The client's IP address has 25 free attempts, and delays begin when more than half are used. After 13 wrong tokens, the next attempt is delayed.
        var waiting = ByTokenAsync(directory, "guess-13.b.c", "alice@example.org");
        Assert.False(waiting.IsCompleted);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByPasswordAsync(directory, "secret", "198.51.100.1")).Outcome);
        _time.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(AuthenticationOutcome.WrongPassword, (await waiting).Outcome);
    }

    [Fact]
    public async Task A_cached_answer_ends_with_the_token_even_if_the_issuer_is_down()
    {
        var options = Chain();
        options.Chain[0].OAuth.Introspection = new IntrospectionOptions
        {
            Urls = [_issuer.Url + "/introspect"],
            ClientId = TestIssuer.ClientId,
            ClientSecretFile = _folder.File("secret")
        };
        options.Cache = new DirectoryCacheOptions { Positive = TimeSpan.FromMinutes(10), LastGood = TimeSpan.FromHours(12) };
        await using var directory = await StartAsync(options);
        var answer = _issuer.Claims();
        answer["active"] = true;
        _issuer.Active["opaque"] = answer;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByTokenAsync(directory, "opaque")).Outcome);
        var asked = _issuer.Requests.Count;
        _time.Advance(TimeSpan.FromSeconds(299));
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByTokenAsync(directory, "opaque")).Outcome);
        Assert.Equal(asked, _issuer.Requests.Count);
        _issuer.Instead = context =>
        {
            context.Abort();
            return Task.FromResult(true);
        };
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await ByTokenAsync(directory, "opaque")).Outcome);
    }

    [Fact]
    public async Task The_last_good_answer_is_used_until_the_token_ends()
    {
        var options = Chain();
        options.Chain[0].OAuth.Introspection = new IntrospectionOptions
        {
            Urls = [_issuer.Url + "/introspect"],
            ClientId = TestIssuer.ClientId,
            ClientSecretFile = _folder.File("secret")
        };
        options.Cache = new DirectoryCacheOptions { Positive = TimeSpan.FromMinutes(1), LastGood = TimeSpan.FromHours(12) };
        await using var directory = await StartAsync(options);
        var answer = _issuer.Claims();
        answer["active"] = true;
        _issuer.Active["opaque"] = answer;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByTokenAsync(directory, "opaque")).Outcome);
        _issuer.Instead = context =>
        {
            context.Abort();
            return Task.FromResult(true);
        };
        _time.Advance(TimeSpan.FromMinutes(4));
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByTokenAsync(directory, "opaque")).Outcome);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await ByTokenAsync(directory, "another")).Outcome);
    }

    [Fact]
    public async Task Clients_cannot_skip_the_password_check()
    {
        // A login without a password check and a login with an empty password must have different cache keys.
        using var nothing = new Secret([]);
        var request = new AuthenticationRequest("alice@example.org", "", nothing, "PLAIN", "imap", null, true);
        Assert.NotEqual(
            VerdictKey.Of(new byte[32], request, DecidingFacts.None, 0), VerdictKey.Of(new byte[32], request with { IsVouched = true }, DecidingFacts.None, 0));
        await using var directory = await StartAsync(Chain());
        Assert.Equal(AuthenticationOutcome.Authenticated, (await ByTokenAsync(directory, _issuer.Token())).Outcome);
        Assert.Equal(AuthenticationOutcome.WrongPassword, (await directory.AuthenticateAsync(request, default)).Outcome);
    }

    private static async Task<AuthenticationResult> ByTokenAsync(IUserDirectory directory, string token, string user = "")
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(token));
        return await directory.AuthenticateAsync(OAuthRig.Request(secret, user), TestContext.Current.CancellationToken);
    }

    private static async Task<AuthenticationResult> ByPasswordAsync(IUserDirectory directory, string password, string from = "192.0.2.7")
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        return await directory.AuthenticateAsync(
            new AuthenticationRequest("alice@example.org", "", secret, "PLAIN", "imap", new(System.Net.IPAddress.Parse(from), 1), true),
            TestContext.Current.CancellationToken);
    }

    private async Task<IDirectoryProvider> StartAsync(DirectoryOptions options)
    {
        Assert.Empty(options.Validate("Directory"));
        var directory = UserDirectoryFactory.Create(options, NullLoggerFactory.Instance, _time);
        await directory.StartAsync(TestContext.Current.CancellationToken);
        return directory;
    }

    private DirectoryOptions Chain() => new()
    {
        Provider = "chain",
        Chain =
        [
            new ChainLinkOptions { Name = "tokens", Provider = "oauth",
                OAuth = new OAuthOptions { Issuer = _issuer.Url, Audiences = ["mail"], Users = "staff" } },
            new ChainLinkOptions { Name = "staff", Provider = "file", File = new() { Path = _folder.File("users.json") } },
        ],
    };
}
