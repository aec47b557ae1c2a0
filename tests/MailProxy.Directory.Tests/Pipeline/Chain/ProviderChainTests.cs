using MailProxy.Directory.Pipeline.Chain;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Chain;

public sealed class ProviderChainTests
{
    [Theory]
    [InlineData("ann@one.org", "one", AuthenticationOutcome.Authenticated)]
    [InlineData("ann@ONE.org", "one", AuthenticationOutcome.Authenticated)]
    [InlineData("ann@sub.two.org", "two", AuthenticationOutcome.Authenticated)]
    [InlineData("ann@two.org", "rest", AuthenticationOutcome.Authenticated)]
    [InlineData("ann@elsewhere.org", "rest", AuthenticationOutcome.Authenticated)]
    [InlineData("ann@one.org", "rest", AuthenticationOutcome.WrongPassword)]
    [InlineData("ann@elsewhere.org", "one", AuthenticationOutcome.WrongPassword)]
    [InlineData("ann@elsewhere.org", "two", AuthenticationOutcome.WrongPassword)]
    public async Task A_provider_is_asked_only_about_its_domains(string user, string password, AuthenticationOutcome expected)
    {
        await using var chain = Chain(("one", ["one.org"]), ("two", ["*.two.org"]), ("rest", []));
        Assert.Equal(expected, await OutcomeAsync(chain, user, password));
    }

    [Theory]
    [InlineData("münchen.example", "ann@xn--mnchen-3ya.example")]
    [InlineData("xn--mnchen-3ya.example", "ann@MÜNCHEN.example")]
    [InlineData("*.münchen.example", "ann@mail.xn--mnchen-3ya.example")]
    public async Task A_configured_domain_matches_both_of_its_forms(string domain, string user)
    {
        await using var chain = Chain(("one", [domain]), ("rest", []));
        Assert.Equal(AuthenticationOutcome.Authenticated, await OutcomeAsync(chain, user, "one"));
    }

    [Theory, InlineData("store"), InlineData("file")]
    public async Task Earlier_providers_judge_the_name_that_a_later_one_would_complete(string provider)
    {
        using var folder = new Testing.TempDirectory();
        var later = new ChainLinkOptions { Provider = provider };
        later.Store.DefaultDomain = "one.org";
        later.File.Path = folder.File("users.json");
        await File.WriteAllTextAsync(later.File.Path, """{ "domains": ["one.org"], "users": [{ "name": "ann", "password": "{PLAIN}x" }] }""");
        await using var chain = new ProviderChain(
        [
            new ChainLink(new ChainLinkOptions { Name = "first", Domains = ["one.org"] }, new FixedProvider { Answer = AuthenticationOutcome.Disabled }),
            new ChainLink(later, UserDirectoryFactory.CreateProvider(later, NullLoggerFactory.Instance, TimeProvider.System)),
        ]);
        await chain.StartAsync(CancellationToken.None);

        Assert.Equal(AuthenticationOutcome.Disabled, await OutcomeAsync(chain, "ann", "x"));
    }

    [Fact]
    public async Task Without_a_provider_for_the_domain_the_user_is_unknown()
    {
        await using var chain = Chain(("one", ["one.org"]));
        Assert.Equal(AuthenticationOutcome.NoSuchUser, await OutcomeAsync(chain, "ann@two.org", "one"));
        Assert.Equal(LookupOutcome.NotOurDomain, (await chain.LookUpAsync("ann@two.org", CancellationToken.None)).Outcome);
        Assert.Equal(LookupOutcome.Found, (await chain.LookUpAsync("ann@one.org", CancellationToken.None)).Outcome);
    }

    [Theory]
    [InlineData(AuthenticationOutcome.NoSuchUser, AuthenticationOutcome.Authenticated)]
    [InlineData(AuthenticationOutcome.WrongPassword, AuthenticationOutcome.WrongPassword)]
    [InlineData(AuthenticationOutcome.Disabled, AuthenticationOutcome.Disabled)]
    [InlineData(AuthenticationOutcome.TemporarilyUnavailable, AuthenticationOutcome.TemporarilyUnavailable)]
    public async Task The_next_provider_is_asked_only_if_the_user_is_unknown(AuthenticationOutcome first, AuthenticationOutcome expected)
    {
        await using var chain = new ProviderChain(
        [
            new ChainLink(new ChainLinkOptions { Name = "first" }, new FixedProvider { Answer = first }),
            new ChainLink(new ChainLinkOptions { Name = "second" }, new FixedProvider { Answer = AuthenticationOutcome.Authenticated }),
        ]);
        var result = await AskAsync(chain, "ann@one.org", "x");
        Assert.Equal(expected, result.Outcome);
        Assert.StartsWith(expected == AuthenticationOutcome.Authenticated ? "second: " : "first: ", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_in_another_domain_can_be_another_providers_user()
    {
        FixedProvider one = new(), two = new();
        one.Addresses["team@one.org"] = Found("ann@one.org", "bob@two.org", "left@two.org", "list@two.org", "x@example.net");
        two.Addresses["bob@two.org"] = Found("bob@two.org");
        two.Addresses["list@two.org"] = Found("cat@two.org", "team@one.org", "y@example.net");
        one.Addresses["outside@one.org"] = Found(null, "left@two.org");
        await using var chain = new ProviderChain(
        [
            new ChainLink(new ChainLinkOptions { Name = "one", Domains = ["one.org"] }, one),
            new ChainLink(new ChainLinkOptions { Name = "two", Domains = ["two.org"] }, two),
        ]);

        var team = await chain.LookUpAsync("team@one.org", CancellationToken.None);

        Assert.Equal(["ann@one.org", "bob@two.org", "cat@two.org"], team.Users.Select(user => user.Name));
        Assert.Equal(["x@example.net", "y@example.net"], team.Elsewhere);
        Assert.Equal(LookupOutcome.NoSuchUser, (await chain.LookUpAsync("outside@one.org", CancellationToken.None)).Outcome);
        two.Addresses["bob@two.org"] = new LookupResult(LookupOutcome.TemporarilyUnavailable, []);
        Assert.Equal(LookupOutcome.TemporarilyUnavailable, (await chain.LookUpAsync("team@one.org", CancellationToken.None)).Outcome);

        static LookupResult Found(string? user, params string[] elsewhere) =>
            new(LookupOutcome.Found, user is null ? [] : [new DirectoryUser(user, null, new Dictionary<string, string>())]) { Elsewhere = elsewhere };
    }

    [Fact]
    public async Task A_chain_is_unready_when_all_providers_are_and_has_a_notice_when_some_are()
    {
        FixedProvider one = new() { Unreadiness = "away" }, two = new() { Notice = "old" };
        await using var chain = new ProviderChain(
            [new ChainLink(new ChainLinkOptions { Name = "one" }, one), new ChainLink(new ChainLinkOptions { Name = "two" }, two)]);
        Assert.Null(chain.Unreadiness);
        Assert.Equal("one: away; two: old", chain.Notice);
        two.Unreadiness = "gone";
        Assert.Equal("one: away; two: gone", chain.Unreadiness);
        Assert.Null(chain.Notice);
    }

    [Theory]
    [InlineData("no domain", true)]
    [InlineData("*.", true)]
    [InlineData("*.example.org", false)]
    [InlineData("example.org", false)]
    public void Domains_are_checked(string domain, bool isWrong)
    {
        var options = new DirectoryOptions { Provider = "chain", Chain = [Link("x", [domain])] };
        Assert.Equal(isWrong, options.Validate("Directory").Any(error => error.StartsWith("Directory:Chain:0:Domains: ", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_empty_chain_and_a_chain_in_a_chain_are_errors()
    {
        Assert.StartsWith(
            "Directory:Chain: is empty", Assert.Single(new DirectoryOptions { Provider = "chain" }.Validate("Directory")), StringComparison.Ordinal);
        var nested = new DirectoryOptions { Provider = "chain", Chain = [new ChainLinkOptions { Provider = "chain" }] };
        Assert.StartsWith("Directory:Chain:0:Provider: 'chain' is not a provider", Assert.Single(nested.Validate("Directory")), StringComparison.Ordinal);
    }

    private static IDirectoryProvider Chain(params (string Password, List<string> Domains)[] links) => UserDirectoryFactory.Create(
        new DirectoryOptions { Provider = "chain", Chain = [.. links.Select(link => Link(link.Password, link.Domains))] }, NullLoggerFactory.Instance,
        TimeProvider.System);

    private static ChainLinkOptions Link(string password, List<string> domains) =>
        new() { Provider = "static", Static = new() { Password = "{PLAIN}" + password }, Domains = domains };

    private static async Task<AuthenticationOutcome> OutcomeAsync(IUserDirectory directory, string user, string password) =>
        (await AskAsync(directory, user, password)).Outcome;

    private static async Task<AuthenticationResult> AskAsync(IUserDirectory directory, string user, string password)
    {
        using var secret = new Secret(System.Text.Encoding.UTF8.GetBytes(password));
        return await directory.AuthenticateAsync(new AuthenticationRequest(user, "", secret, "PLAIN", "imap", null, true), CancellationToken.None);
    }
}
