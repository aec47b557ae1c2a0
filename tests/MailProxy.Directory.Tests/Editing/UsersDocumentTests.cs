using System.Text;
using MailProxy.Directory.Editing;
using MailProxy.Directory.Providers.File;
using Xunit;

namespace MailProxy.Directory.Tests.Editing;

public sealed class UsersDocumentTests
{
    private const string Bob = """{ "name": "bob@example.org", "password": "{PLAIN}b" }""";

    [Fact]
    public void Comments_and_formatting_are_preserved()
    {
        const string text = """
            // Ours.
            {
              "domains": [ "example.org" ],   // one, so far
              "users": [
                {
                  "name": "alice@example.org",
                  "password": "{PLAIN}a"      // to be changed
                },
                { "name": "carol@example.org", "password": "{PLAIN}c", "home": "store-1" } // the last, with a comma, in words
              ]
            }

            """;
        var changed = Change(text, document =>
        {
            document.SetPassword("alice@example.org", "{PLAIN}new");
            document.SetHome("alice@example.org", "store-2");
            document.SetHome("carol@example.org", "store-3");
            document.AddDomain("example.net");
            document.Add(new NewUser("bob@example.org", "{PLAIN}b"));
            document.Add(
                new NewUser(
                    "dora@example.net", "{PLAIN}d")
                {
                    Home = "store-1",
                    IsDisabled = true,
                    Aliases = ["d@example.net"],
                    Attributes = new Dictionary<string, string> { ["quota"] = "10G" }
                });
        });
        Assert.Equal(
            """
            // Ours.
            {
              "domains": [ "example.org", "example.net" ],   // one, so far
              "users": [
                {
                  "name": "alice@example.org",
                  "password": "{PLAIN}new",      // to be changed
                  "home": "store-2"
                },
                { "name": "carol@example.org", "password": "{PLAIN}c", "home": "store-3" }, // the last, with a comma, in words
                { "name": "bob@example.org", "password": "{PLAIN}b" },
                { "name": "dora@example.net", "password": "{PLAIN}d", "home": "store-1", "aliases": ["d@example.net"], "disabled": true, "attributes": { "quota": "10G" } }
              ]
            }

            """,
            changed);
    }

    [Theory]
    [InlineData("""{"domains":["example.org"],"users":[]}""", """{"domains":["example.org"],"users":[$]}""")]
    [InlineData("""{"domains":["example.org"]}""", """{"domains":["example.org"], "users": [$]}""")]
    [InlineData(
        """{"domains":["example.org"],"users":[{"name":"a@example.org","password":"{PLAIN}a"},]}""",
        """{"domains":["example.org"],"users":[{"name":"a@example.org","password":"{PLAIN}a"}, $]}""")]
    [InlineData(
        "{\r\n  \"domains\": [\"example.org\"],\r\n  \"users\": [\r\n  ]\r\n}",
        "{\r\n  \"domains\": [\"example.org\"],\r\n  \"users\": [\r\n    $\r\n  ]\r\n}")]
    [InlineData("\uFEFF{\"domains\":[\"example.org\"],\"users\":[/* none, yet */]}", "\uFEFF{\"domains\":[\"example.org\"],\"users\":[/* none, yet */ $]}")]
    public void A_user_is_added_to_any_form_of_the_file(string text, string expected)
    {
        var changed = Change(text, document => document.Add(new NewUser("bob@example.org", "{PLAIN}b")));
        Assert.Equal(Squeeze(expected.Replace("$", Bob, StringComparison.Ordinal)), Squeeze(changed));
        Assert.Equal(text.Contains("\r\n", StringComparison.Ordinal), changed.Contains("\r\n    { ", StringComparison.Ordinal));
    }

    [Fact]
    public void A_missing_file_is_created()
    {
        var document = UsersDocument.Read(null, "", null, out _)!;
        Assert.True(document.HasNoDomains);
        document.AddDomain("example.org");
        document.Add(new NewUser("bob@example.org", "{PLAIN}b"));
        Assert.Equal($"{{\n  \"domains\": [\"example.org\"],\n  \"users\": [\n    {Bob}\n  ]\n}}\n", Encoding.UTF8.GetString(document.Write(out var errors)));
        Assert.Empty(errors);
    }

    [Fact]
    public void A_new_password_is_not_expired()
    {
        var changed = Change(
            """{"domains":["example.org"],"users":[{"name":"a@example.org","password":"{PLAIN}a","expired":true,"home":"store-1"}]}""",
            document => document.SetPassword("a@example.org", "{PLAIN}b"));
        Assert.Equal("""{"domains":["example.org"],"users":[{"name":"a@example.org","password":"{PLAIN}b","expired":false,"home":"store-1"}]}""", changed);
    }

    [Fact]
    public void A_file_with_errors_is_not_changed_and_no_change_adds_errors()
    {
        Assert.Null(UsersDocument.Read("{"u8.ToArray(), "", null, out var errors));
        Assert.Single(errors);
        var document =
            UsersDocument.Read(
                """{"domains":["example.org"],"users":[{"name":"a@example.org","password":"{PLAIN}a","aliases":["b@example.org"]}]}"""u8.ToArray(), "", null,
                out _)!;
        document.Add(new NewUser("b@example.org", "{PLAIN}b"));
        document.Write(out errors);
        Assert.Contains("b@example.org is already taken", Assert.Single(errors), StringComparison.Ordinal);
    }

    [Fact]
    public void Users_are_found_in_any_spelling_of_their_name()
    {
        var document = UsersDocument.Read("""{"domains":["example.org"],"users":[{"name":"Alice","password":"{PLAIN}a"}]}"""u8.ToArray(), "", null, out _)!;
        Assert.Equal("alice@example.org", document.Canonical("ALICE"));
        Assert.True(document.Has("alice@example.org"));
        Assert.Null(document.Canonical("a b@example.org"));
    }

    // Random files with white space, comments and commas wherever JSON allows them. All users are still there after a change.
    [Fact]
    public void No_user_is_lost_in_any_formatting()
    {
        var random = new Random(17);
        for (var round = 0; round < 400; round++)
        {
            var count = random.Next(4);
            var users = Enumerable.Range(0, count)
                .Select(number => List(
                    random, '{', '}',
                    [$"\"name\": \"u{number}@example.org\"", .. random.Next(2) == 0 ? ["\"home\": \"old\""] : Array.Empty<string>(),
                        "\"password\":\"{PLAIN}x\""]));
            var text = Space(random)
                + List(random, '{', '}', [$"\"domains\" :{List(random, '[', ']', ["\"example.org\""])}", $"\"users\":{List(random, '[', ']', [.. users])}"])
                + Space(random);
            var changed = Change(text, document =>
            {
                document.AddDomain("example.net");
                for (var number = 0; number < count; number++)
                {
                    document.SetHome($"u{number}@example.org", $"store-{number}");
                }

                document.Add(new NewUser("first@example.net", "{PLAIN}x"));
                document.Add(new NewUser("second@example.net", "{PLAIN}x"));
            });
            var places = UsersPositions.Find(Encoding.UTF8.GetBytes(changed));
            Assert.Equal(
                [.. Enumerable.Range(0, count).Select(number => ($"u{number}@example.org", $"store-{number}")), ("first@example.net", null),
                    ("second@example.net", null)], places.All.Select(user => (user.Name, user.Place.HomeText)));
        }
    }

    private static string Squeeze(string text) => string.Concat(text.Where(character => !char.IsWhiteSpace(character)));

    private static string List(Random random, char open, char close, string[] values) =>
        open + Space(random) + string.Join(',', values.Select(value => Space(random) + value + Space(random)))
            + (values.Length > 0 && random.Next(3) == 0 ? "," : "") + Space(random) + close;

    private static string Space(Random random) => random.Next(8) switch
    {
        0 => " ",
        1 => "\n  ",
        2 => "\r\n\t",
        3 => " // a, b ] }\n",
        4 => "/* , ] */",
        _ => "",
    };

    private static string Change(string text, Action<UsersDocument> change)
    {
        var document = UsersDocument.Read(Encoding.UTF8.GetBytes(text), "", null, out var before);
        Assert.True(document is not null, $"{string.Join('\n', before)}\n{text}");
        change(document);
        var changed = document.Write(out var errors);
        Assert.True(errors.Count == 0, $"{string.Join('\n', errors)}\n{text}\n=>\n{Encoding.UTF8.GetString(changed)}");
        Assert.NotNull(UserFile.Parse(new MemoryStream(changed), "").Table);
        return Encoding.UTF8.GetString(changed);
    }
}
