using MailProxy.Directory.Pipeline.Access;
using MailProxy.Directory.Providers.Sql;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Checks that a column means the same in each of a database's types.</summary>
internal static class SqlColumns
{
    /// <param name="opening">Columns that let a login by IMAP from 192.0.2.7 in.</param>
    /// <param name="closing">Columns that refuse this login.</param>
    /// <param name="noes">Values by which a DomainQuery says no.</param>
    /// <param name="texts">The columns name, password and home, for alice@example.org, {PLAIN}secret and store-1.</param>
    public static async Task MeanTheSameAsync(
        Func<Action<SqlDirectoryOptions>, Task<SqlUserDirectory>> open, string from, string[] opening, string[] closing, string[] noes, string[] texts)
    {
        const string usual = "@user AS name, '{PLAIN}secret' AS password, 'store-1' AS home";
        var wrong = new List<string>();
        foreach (var columns in opening.Concat(closing).Select(column => $"{usual}, {column}").Concat(texts))
        {
            await using var directory = await open(options => options.UserQuery = $"SELECT {columns} {from} WHERE @user <> ''");
            var result = await new RestrictingDirectory(directory).LogInAsync("alice@example.org", "secret");
            if (closing.Any(column => columns.EndsWith(column, StringComparison.Ordinal))
                ? result.Outcome is AuthenticationOutcome.Authenticated or AuthenticationOutcome.TemporarilyUnavailable
                : result is not { Outcome: AuthenticationOutcome.Authenticated, User: { Name: "alice@example.org", Home: "store-1" } })
            {
                wrong.Add($"{columns}: {result.Outcome} {result.Detail}");
            }
        }

        foreach (var no in noes)
        {
            await using var directory = await open(options => options.DomainQuery = $"SELECT {no} {from} WHERE @domain <> ''");
            if (await directory.LookUpAsync("bob@example.net", TestContext.Current.CancellationToken) is { Outcome: not LookupOutcome.NotOurDomain } found)
            {
                wrong.Add($"{no}: {found.Outcome} {found.Detail}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }
}
