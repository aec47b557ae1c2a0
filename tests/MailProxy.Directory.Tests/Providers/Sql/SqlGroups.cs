using MailProxy.Directory.Providers.Sql;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>A site's own AddressQuery, as Postfix has them, does not tell which members of a group are users.</summary>
internal static class SqlGroups
{
    private const int Members = 400;

    /// <summary>A group of users, of aliases for users, and of addresses in other domains.</summary>
    public static string Tables(string prefix)
    {
        var numbers = Enumerable.Range(0, Members).ToList();
        string Rows(Func<int, string> row) => string.Join(", ", numbers.Select(number => $"({row(number)})"));
        string MemberOf(int number) => (number % 3) switch
        {
            0 => $"u{number}@example.org",
            1 => $"a{number}@example.org",
            _ => $"o''far@d{number}.example.net",
        };
        return $"""
            INSERT INTO {prefix}domains (name) VALUES ('example.org');
            INSERT INTO {prefix}users (name) VALUES {Rows(number => $"'u{number}@example.org'")};
            INSERT INTO {prefix}aliases (address, target) VALUES {Rows(number => $"'a{number}@example.org', 'u{number}@example.org'")};
            INSERT INTO {prefix}aliases (address, target) VALUES {Rows(number => $"'all@example.org', '{MemberOf(number)}'")};
            """;
    }

    /// <param name="open">Starts a directory for the server at a port, with an AddressQuery.</param>
    public static async Task AreAskedTogetherAsync(int serverPort, string prefix, Func<int, string, Task<SqlUserDirectory>> open)
    {
        await using var relay = new SlowRelay(serverPort);
        await using var directory = await open(relay.Port, $"SELECT target AS name FROM {prefix}aliases WHERE address = @user;");
        var before = relay.Requests;

        var all = await directory.LookUpAsync("all@example.org", CancellationToken.None);

        Assert.Equal((267, 133, false), (all.Users.Count, all.Elsewhere.Count, all.LacksMembers));

        // One by one, these are 1,200 queries. A batch may arrive in several pieces.
        Assert.InRange(relay.Requests - before, 1, Members / 2);
    }
}
