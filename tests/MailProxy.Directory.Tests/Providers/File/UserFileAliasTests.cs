using MailProxy.Directory.Providers.File;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.File;

/// <summary>Catch-all aliases, foreign addresses, international domains and other delimiters.</summary>
public sealed class UserFileAliasTests
{
    private const string Aliases = """
        "@example.org": ["carol@example.org"], "out@example.org": ["Some.One@Example.net"], "half@example.org": ["bob@example.org", "out@example.org", "x@münchen.example"]
        """;

    private static readonly string Users =
        string.Join(", ", UserFiles.User("bob@example.org"), UserFiles.User("carol@example.org"), UserFiles.User("jean-pierre@example.org"));

    [Theory]
    [InlineData("bob@example.org", "bob@example.org")]
    [InlineData("bob+shop@example.org", "bob@example.org")]
    [InlineData("else@example.org", "carol@example.org")]
    [InlineData("else+x@example.org", "carol@example.org")]
    [InlineData("out@example.org", "-Some.One@example.net")]
    [InlineData("half@example.org", "bob@example.org -Some.One@example.net -x@xn--mnchen-3ya.example")]
    public void An_address_can_stand_for_users_and_foreign_addresses(string address, string expected) =>
        Assert.Equal(expected, Tell(UserFiles.Table(UserFiles.With(Users, Aliases)), address));

    [Theory]
    [InlineData("bob@old.example", "bob@example.org")]
    [InlineData("bob+x@old.example", "bob@example.org")]
    [InlineData("team@old.example", "bob@example.org carol@example.org")]
    [InlineData("nobody@old.example", "NoSuchUser")]
    [InlineData("Some.One@gone.example", "-Some.One@example.net")]
    [InlineData("bob@round.example", "NoSuchUser")]
    public void A_domain_can_be_an_alias_of_another(string address, string expected)
    {
        var table = UserFiles.Table($$"""
            {"domains": ["example.org", "old.example", "gone.example", "round.example"], "users": [{{Users}}],
             "aliases": {"@old.example": ["@example.org"], "@gone.example": ["@example.net"], "@round.example": ["@round.example"], "team@example.org": ["bob@example.org", "carol@example.org"]} }
            """);

        Assert.Equal(expected, Tell(table, address));
        Assert.Equal("line 2, /aliases/@gone.example/0: @example.net is in none of the file's domains", table.Elsewhere!.ToString());
        Assert.Contains(
            "is not a name", Assert.Single(UserFiles.Errors(UserFiles.With(Users, "\"team@example.org\": [\"@example.org\"]"))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_catch_all_cannot_be_used_to_log_in()
    {
        var table = UserFiles.Table(UserFiles.With(UserFiles.User("bob@example.org", ", \"aliases\": [\"@example.org\"]")));

        Assert.Equal("bob@example.org", Tell(table, "anybody@example.org"));
        Assert.Null(table.FindLogin("@example.org"));
        Assert.Null(table.FindLogin("anybody@example.org"));
    }

    [Fact]
    public void The_first_alias_with_a_foreign_address_is_reported()
    {
        Assert.Equal(
            "line 1, /aliases/out@example.org/0: Some.One@example.net is in none of the file's domains",
            UserFiles.Table(UserFiles.With(Users, Aliases)).Elsewhere!.ToString());
        Assert.Null(UserFiles.Table(UserFiles.With(Users)).Elsewhere);
    }

    [Theory]
    [InlineData("+", "jean-x@example.org", "NoSuchUser")]
    [InlineData("-", "bob-shop@example.org", "bob@example.org")]
    [InlineData("-", "jean-pierre@example.org", "jean-pierre@example.org")]
    [InlineData("-", "bob+shop@example.org", "NoSuchUser")]
    [InlineData("+-_", "bob_a-b+c@example.org", "bob@example.org")]
    [InlineData("", "bob+shop@example.org", "NoSuchUser")]
    [InlineData("-", "-bob@example.org", "NoSuchUser")]
    public void The_delimiter_is_configurable(string delimiters, string address, string expected) =>
        Assert.Equal(expected, Tell(UserFiles.Table(UserFiles.With(Users), delimiters: delimiters), address));

    [Theory]
    [InlineData("münchen.example")]
    [InlineData("xn--mnchen-3ya.example")]
    [InlineData("MÜNCHEN.Example")]
    public void Both_forms_of_a_domain_are_equal(string have)
    {
        var json = $$"""{"domains": ["{{have}}"], "users": [{{UserFiles.User($"alice@{have}")}}, {{UserFiles.User("bob")}}]}""";
        foreach (var asked in new[] { "münchen.example", "xn--mnchen-3ya.example", "MÜNCHEN.example", "XN--MNCHEN-3ya.example" })
        {
            var table = UserFiles.Table(json, asked);

            // The stores know the user by the name as it is spelled in the users file.
            Assert.Equal($"alice@{have.ToLowerInvariant()}", table.FindLogin($"alice@{asked}")!.Value.User.Name);
            Assert.Equal($"alice@{have.ToLowerInvariant()}", Tell(table, $"Alice+x@{asked}"));
            Assert.NotNull(table.FindLogin("bob"));
        }
    }

    [Fact]
    public void A_file_can_have_both_forms_of_a_domain()
    {
        var table = UserFiles.Table($$"""
            {"domains": ["münchen.example", "xn--mnchen-3ya.example"], "users": [{{UserFiles.User("alice@münchen.example", ", \"aliases\": [\"alice@xn--mnchen-3ya.example\"]")}}]}
            """);

        Assert.Equal("alice@münchen.example", Tell(table, "alice@xn--mnchen-3ya.example"));
        Assert.Contains("is already taken", UserFiles.Errors($$"""
            {"domains": ["münchen.example"], "users": [{{UserFiles.User("alice@münchen.example")}}, {{UserFiles.User("alice@xn--mnchen-3ya.example")}}]}
            """).Single(), StringComparison.Ordinal);
    }

    private static string Tell(UserTable table, string address)
    {
        var result = table.LookUp(address);
        return result.Outcome == LookupOutcome.Found
            ? string.Join(' ', result.Users.Select(user => user.Name).Concat(result.Elsewhere.Select(one => $"-{one}"))) : $"{result.Outcome}";
    }
}
