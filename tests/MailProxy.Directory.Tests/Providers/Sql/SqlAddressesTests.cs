using MailProxy.Directory.Providers.Sql;
using MailProxy.Directory.Tests.Providers.File;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Addresses in tables like those of Postfix. Aliases can refer to aliases.</summary>
public sealed class SqlAddressesTests : IDisposable
{
    private const string Tables = """
        CREATE TABLE domain (domain, active); INSERT INTO domain VALUES ('example.org', 1), ('münchen.example', 1), ('xn--kln-sna.example', 1);
        CREATE TABLE mailbox (username, password, home); INSERT INTO mailbox VALUES
          ('alice@example.org', '{PLAIN}secret', 'store-1'), ('bob@example.org', '{PLAIN}secret', 'store-2'), ('carol@example.org', '{PLAIN}secret', NULL),
          ('eva@münchen.example', '{PLAIN}secret', NULL), ('max@xn--kln-sna.example', '{PLAIN}secret', NULL);
        CREATE TABLE alias (address, goto); INSERT INTO alias VALUES
          ('alice@example.org', 'alice@example.org'), ('bob@example.org', 'bob@example.org,Bob.Private@Example.net'),
          ('both@example.org', 'alice@example.org, carol@example.org'), ('sales@example.org', 'both@example.org'),
          ('half@example.org', 'carol@example.org,someone@example.net'), ('out@example.org', 'someone@example.net'),
          ('left@example.org', 'alice@example.org,gone@example.org'), ('empty@example.org', 'gone@example.org'),
          ('circle@example.org', 'circle2@example.org'), ('circle2@example.org', 'circle@example.org'),
          ('munich@example.org', 'eva@xn--mnchen-3ya.example');
        """;

    private const string AddressQuery = """
        SELECT a.goto AS name, m.home FROM alias a LEFT JOIN mailbox m ON m.username = a.goto WHERE a.address = @user
        UNION ALL SELECT username, home FROM mailbox WHERE username = @user AND NOT EXISTS (SELECT 1 FROM alias WHERE address = @user)
        """;

    private readonly TempFolder _folder = new();
    private readonly RecordingLogger<SqlUserDirectory> _log = new();

    public SqlAddressesTests() => SqliteFile.Execute(Database, Tables);

    private string Database => _folder.File("users.db");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("alice@example.org", "alice@example.org store-1")]
    [InlineData("carol@example.org", "carol@example.org")]
    [InlineData("bob@example.org", "bob@example.org store-2, elsewhere Bob.Private@example.net")]
    [InlineData("both@example.org", "alice@example.org store-1, carol@example.org")]
    [InlineData("sales@example.org", "alice@example.org store-1, carol@example.org")]
    [InlineData("sales+spring@example.org", "alice@example.org store-1, carol@example.org")]
    [InlineData("half@example.org", "carol@example.org, elsewhere someone@example.net")]
    [InlineData("out@example.org", "elsewhere someone@example.net")]
    [InlineData("left@example.org", "alice@example.org store-1")]
    [InlineData("empty@example.org", "NoSuchUser")]
    [InlineData("circle@example.org", "NoSuchUser")]
    [InlineData("nobody@example.org", "NoSuchUser")]
    [InlineData("someone@example.net", "NotOurDomain")]
    [InlineData("eva@münchen.example", "eva@münchen.example")]
    [InlineData("EVA@XN--MNCHEN-3YA.example", "eva@münchen.example")]
    [InlineData("munich@example.org", "eva@münchen.example")]
    [InlineData("max@köln.example", "max@xn--kln-sna.example")]
    [InlineData("nobody@köln.example", "NoSuchUser")]
    public async Task An_address_stands_for_all_users_of_its_aliases(string address, string expected)
    {
        await using var directory = Start();
        Assert.Equal(expected, await TellAsync(directory, address));
    }

    [Fact]
    public async Task Members_who_do_not_exist_are_skipped_and_logged()
    {
        await using var directory = Start();
        for (var message = 0; message < 3; message++)
        {
            await directory.LookUpAsync("left@example.org", CancellationToken.None);
        }

        var warning = Assert.Single(_log.At(LogLevel.Warning));
        Assert.Contains("left@example.org", warning, StringComparison.Ordinal);
        Assert.Contains("gone@example.org", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(16, true)]
    [InlineData(17, false)]
    public async Task Aliases_of_aliases_have_a_maximum_depth(int depth, bool isFound)
    {
        SqliteFile.Execute(
            Database, string.Concat(
                Enumerable.Range(1, depth)
                    .Select(n => $"INSERT INTO alias VALUES ('a{n}@example.org', '{(n == depth ? "alice" : $"a{n + 1}")}@example.org');")));
        await using var directory = Start();
        Assert.Equal(
            isFound ? LookupOutcome.Found : LookupOutcome.TemporarilyUnavailable,
            (await directory.LookUpAsync("a1@example.org", CancellationToken.None)).Outcome);
    }

    [Theory]
    [InlineData("bob@example.org", "bob@example.org store-2, elsewhere Bob.Private@example.net")]
    [InlineData("carol+shop@example.org", "carol@example.org")]
    [InlineData("else@example.org", "alice@example.org store-1")]
    [InlineData("else+x@example.org", "alice@example.org store-1")]
    public async Task A_catch_all_gets_mail_for_unknown_addresses(string address, string expected)
    {
        SqliteFile.Execute(Database, "INSERT INTO alias VALUES ('@example.org', 'alice@example.org')");
        await using var directory = Start();
        Assert.Equal(expected, await TellAsync(directory, address));
    }

    [Theory]
    [InlineData("carol@old.example", "carol@example.org")]
    [InlineData("sales+x@old.example", "alice@example.org store-1, carol@example.org")]
    [InlineData("nobody@old.example", "NoSuchUser")]
    [InlineData("Some.One@gone.example", "elsewhere some.one@example.net")]
    public async Task A_domain_can_be_an_alias_of_another(string address, string expected)
    {
        SqliteFile.Execute(
            Database, "INSERT INTO domain VALUES ('old.example', 1), ('gone.example', 1); INSERT INTO alias VALUES ('@old.example', '@example.org'), ('@gone.example', '@example.net')");
        await using var directory = Start();
        Assert.Equal(expected, await TellAsync(directory, address));
        Assert.Empty(_log.At(LogLevel.Warning));
    }

    [Theory]
    [InlineData("bob@example.org", "bob@example.org")]
    [InlineData("bob+shop@example.org", "bob@example.org")]
    [InlineData("else@example.org", "carol@example.org")]
    [InlineData("else+x@example.org", "carol@example.org")]
    public async Task A_query_for_every_address_does_not_take_mail_for_users_with_a_detail(string address, string expected)
    {
        SqliteFile.Execute(
            Database, "DELETE FROM alias; INSERT INTO alias VALUES ('bob@example.org', 'bob@example.org'), ('@example.org', 'carol@example.org')");
        await using var directory = Start(options =>
        {
            options.UserQuery = "SELECT goto AS name, NULL AS password FROM alias WHERE address = @user";
            options.AddressQuery = "SELECT goto AS name FROM alias WHERE address IN (@user, '@' || @domain) ORDER BY address = @user DESC LIMIT 1";
        });
        Assert.Equal(expected, await TellAsync(directory, address));
    }

    [Theory]
    [InlineData("+", "alice-x@example.org", "NoSuchUser")]
    [InlineData("-_", "alice-x@example.org", "alice@example.org store-1")]
    [InlineData("-_", "alice_x-y@example.org", "alice@example.org store-1")]
    [InlineData("-_", "alice+x@example.org", "NoSuchUser")]
    [InlineData("", "alice+x@example.org", "NoSuchUser")]
    public async Task The_delimiter_is_configurable(string delimiters, string address, string expected)
    {
        await using var directory = Start(delimiters: delimiters);
        Assert.Equal(expected, await TellAsync(directory, address));
    }

    [Theory]
    [InlineData("eva@münchen.example")]
    [InlineData("eva@xn--mnchen-3ya.example")]
    [InlineData("Max@KÖLN.example")]
    [InlineData("max@xn--kln-sna.example")]
    public async Task Users_log_in_by_either_form_of_their_domain(string name)
    {
        await using var directory = Start();
        Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync(name, "secret"));
        Assert.Equal(AuthenticationOutcome.WrongPassword, await directory.OutcomeAsync(name, "wrong"));
    }

    [Fact]
    public async Task Users_whose_names_are_not_addresses_are_found_with_the_other_query()
    {
        await using var directory = Start(options =>
        {
            options.UserQuery = "SELECT 'u1@internal' AS name, 'store-7' AS home, NULL AS password WHERE @user = 'u1@internal'";
            options.AddressQuery = "SELECT 'u1@internal' AS name, 'store-7' AS home WHERE @user = 'alice@example.org'";
        });
        Assert.Equal("u1@internal store-7", await TellAsync(directory, "alice@example.org"));
    }

    private static async Task<string> TellAsync(SqlUserDirectory directory, string address)
    {
        var result = await directory.LookUpAsync(address, CancellationToken.None);
        var all =
            string.Join(", ", result.Users.Select(user => $"{user.Name} {user.Home}".TrimEnd()).Concat(result.Elsewhere.Select(one => $"elsewhere {one}")));
        return result.Outcome == LookupOutcome.Found ? all : $"{result.Outcome}{all}";
    }

    private SqlUserDirectory Start(Action<SqlDirectoryOptions>? change = null, string delimiters = "+")
    {
        var options = new SqlDirectoryOptions
        {
            Path = Database,
            UserQuery = "SELECT username AS name, password, home FROM mailbox WHERE username = @user",
            AddressQuery = AddressQuery,
            DomainQuery = "SELECT 1 FROM domain WHERE domain = @domain AND active",
        };
        change?.Invoke(options);
        Assert.Empty(options.Validate("Sql", SqlDialect.Sqlite));
        return SqlUserDirectory.Sqlite(options, _log, TimeProvider.System, delimiters);
    }
}
