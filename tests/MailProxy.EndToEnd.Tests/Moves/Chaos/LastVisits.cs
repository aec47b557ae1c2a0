using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>Reads every user's mailbox after all activity has stopped.</summary>
internal sealed partial class LastVisits(IChaosProxies cluster, ChaosJournal journal)
{
    private const int LoginAttempts = 100;

    /// <summary>Checks that each acknowledged message is stored exactly once, and unchanged.</summary>
    public async Task CheckAsync(ChaosUser user)
    {
        var found = new List<string>();
        try
        {
            await using var imap = await LogInAsync(user);
            await imap.CommandAsync("SELECT INBOX");
            await imap.CommandAsync("UID FETCH 1:* (UID BODY.PEEK[])");
            foreach (var line in imap.Untagged.Where(line => line.Contains(" BODY[] {", StringComparison.Ordinal)))
            {
                var content = line[(line.IndexOf('}', StringComparison.Ordinal) + 1)..^1];
                var match = IdPattern().Match(line);
                found.Add(match.Groups["id"].Value);
                user.Read(found[^1], content, "at the end");
                user.See(uint.Parse(UidPattern().Match(line).Groups[1].ValueSpan, CultureInfo.InvariantCulture), found[^1], "at the end");
            }
        }
        catch (Exception exception)
        {
            journal.Violate(user.Name, $"cannot be read at the end: {exception.Message}");
        }

        foreach (var twice in found.GroupBy(id => id).Where(group => group.Count() > 1))
        {
            journal.Violate(user.Name, $"{twice.Key} is there {twice.Count()} times");
        }

        foreach (var lost in user.AcknowledgedIds.Except(found))
        {
            journal.Violate(user.Name, $"{lost} was acknowledged and is not there");
        }
    }

    private async Task<StrictImap> LogInAsync(ChaosUser user)
    {
        for (var attempt = 1; ; attempt++)
        {
            var imap = await StrictImap.ConnectAsync(cluster.ImapPort(attempt % ChaosCluster.Size));
            var verdict = await imap.CommandAsync($"LOGIN {user.Name} secret");
            if (verdict.StartsWith("OK", StringComparison.Ordinal))
            {
                return imap;
            }

            await imap.DisposeAsync();
            if (attempt == LoginAttempts)
            {
                throw new InvalidOperationException(verdict);
            }

            await Pace.PauseAsync(200);
        }
    }

    [GeneratedRegex("Message-ID: <(?<id>[^@]+)@example.net>")]
    private static partial Regex IdPattern();

    [GeneratedRegex(@"[( ]UID (\d+)[ )]")]
    private static partial Regex UidPattern();
}
