using CsCheck;
using MailProxy.Directory.Providers.Sql;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Tries names and passwords that are random or contain SQL syntax. No attempt may log in or cause an error.</summary>
internal static class SqlInjection
{
    private static readonly string[] Pieces =
        ["'", "''", "\"", "\\", "\\'", "'; DROP TABLE mailproxy.users; --", "' OR '1'='1", "%", "_", "--", "/*", "*/", "$1", "@user", ":user", "$$", "{0}",
            "\0", "\n", ";", " ", "alice", "ä", "\U0001F600", "@"];

    private static readonly Gen<string> Text =
        Gen.OneOf(Gen.Int[0, Pieces.Length - 1].Select(index => Pieces[index]), Gen.String[Gen.Char['\0', '\ud7ff'], 0, 8]).Array[0, 4].Select(string.Concat);

    public static async Task MeansNothingAsync(SqlUserDirectory directory)
    {
        // No combination of these parts gives "alice@example.org" together with her password.
        await Gen.Select(Text, Text).SampleAsync(
            async (local, password) =>
            {
                var name = $"{local}@example.org";
                var result = await directory.LogInAsync(name, password);
                var isHers = name.Equals("alice@example.org", StringComparison.OrdinalIgnoreCase);
                Assert.True(
                    result.Outcome == AuthenticationOutcome.NoSuchUser || (isHers && result.Outcome == AuthenticationOutcome.WrongPassword),
                    $"{name}: {result.Outcome} {result.Detail}");
                var alice = await directory.LogInAsync("alice@example.org", password);
                Assert.True(
                    alice.Outcome == AuthenticationOutcome.WrongPassword
                        || (alice.Outcome == AuthenticationOutcome.NoSuchUser && password.Contains('\0', StringComparison.Ordinal)),
                    $"{password}: {alice.Outcome} {alice.Detail}");
                var found = await directory.LookUpAsync(name, CancellationToken.None);
                Assert.True(found.Outcome != LookupOutcome.TemporarilyUnavailable, $"{name}: {found.Detail}");
                return true;
            },
            iter: 300);
        Assert.Null(directory.Unreadiness);
    }
}
