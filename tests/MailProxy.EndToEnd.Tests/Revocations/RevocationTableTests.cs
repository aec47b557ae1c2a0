using System.Text.RegularExpressions;
using MailProxy.Runtime;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Revocations;

/// <summary>Walks the table "Revocations" of docs/security.md. Each cell gets a proxy of its own, with a fake clock.</summary>
public sealed partial class RevocationTableTests
{
    // Longer than each delay of a way that a revocation closes, and shorter than the life of a cookie.
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(20);

    public static TheoryData<string, string, string> Cells()
    {
        var section = ShippedFile.Read("docs", "security.md").Split("\n## Revocations\n")[1].Split("\n## ")[0];
        var rows = section.Split('\n').Where(line => line.StartsWith("| ", StringComparison.Ordinal))
            .Select(line => Footnote().Replace(line, "").Split('|', StringSplitOptions.TrimEntries)[1..^1]).ToList();
        var cells = new TheoryData<string, string, string>();
        foreach (var row in rows.Skip(1))
        {
            foreach (var (way, delay) in rows[0].Zip(row).Skip(1).Where(cell => cell.Second != "–"))
            {
                cells.Add(row[0], way, delay);
            }
        }

        return cells;
    }

    [Theory]
    [MemberData(nameof(Cells))]
    public async Task A_way_in_closes_as_the_manual_says(string revocation, string way, string delay)
    {
        var byCertificate = revocation == "a revoked certificate";
        await using var site = await RevocationSite.StartAsync(revocation.Contains("provider `store`", StringComparison.Ordinal), byCertificate);
        var getsIn = await WayOf(site, way, byCertificate);
        Assert.True(await getsIn(), $"before the revocation\n{site.Log}");

        await RevokeAsync(site, revocation);
        if (way == "cache in an outage")
        {
            site.StopDirectory();
        }

        site.Time.Advance(DelayOf(delay));
        Assert.True(await getsIn() == (delay == "no"), $"after the revocation\n{site.Log}");
    }

    private static TimeSpan DelayOf(string cell) => cell switch
    {
        "at once" => TimeSpan.Zero,
        "no" => Long,
        _ => TimeText.TryRead(cell.Replace("min", "m", StringComparison.Ordinal).Replace(" ", "", StringComparison.Ordinal), out var time, out _)
            ? time : throw new InvalidOperationException($"'{cell}' is no delay."),
    };

    private static async Task<Func<Task<bool>>> WayOf(RevocationSite site, string way, bool byCertificate) => way switch
    {
        "password" => () => site.Client.ImapAsync("PLAIN", $"\0{RevocationSite.Alice}\0secret"),
        "short name" => () => site.Client.ImapAsync("PLAIN", "\0alice\0secret"),
        "alias" => () => site.Client.ImapAsync("PLAIN", "\0sales@example.org\0secret"),

        // If the store is the directory, only relayed mail outlasts its outage.
        "cache in an outage" => await WayOf(site, site.AsksStore ? "relayed mail" : "password", byCertificate),
        "relayed mail" => () => site.Client.SubmitAsync($"\0{RevocationSite.Alice}\0secret"),
        "cookie" => await site.Client.SignInAsync(RevocationSite.Alice, "secret"),
        "token" => () => site.Client.ImapAsync("XOAUTH2", $"user={RevocationSite.Alice}\u0001auth=Bearer {site.Token}\u0001\u0001"),
        "certificate" => () => site.Client.ImapAsync("EXTERNAL", RevocationSite.Alice, site.Certificate),
        "console page" => await site.Client.OpenConsoleAsync(byCertificate ? site.Certificate : null),
        _ => throw new InvalidOperationException($"The test does not know the way '{way}'."),
    };

    private static Task RevokeAsync(RevocationSite site, string revocation) => revocation switch
    {
        "a lock" => site.Client.LockAsync(RevocationSite.Alice),
        "a new password" => site.RunSqlAsync("UPDATE users SET password = '{PLAIN}new'"),
        "a suspension at the directory" => site.RunSqlAsync("UPDATE users SET disabled = 1"),
        "a deleted account" => site.RunSqlAsync("DELETE FROM users"),
        "a suspension at the store only" or "a store's refusal, with the provider `store`" => Task.Run(site.Store.Suspend),
        "a revoked certificate" => site.RevokeCertificateAsync(),
        "a user's sign-out" => site.Client.SignOutAsync(),
        "an operator's sign-out" => site.Client.SignOutOfConsoleAsync(),
        "an operator's new token" => site.ReplaceTokenAsync(),
        _ => throw new InvalidOperationException($"The test does not know the revocation '{revocation}'."),
    };

    [GeneratedRegex(" [¹²³⁴]")]
    private static partial Regex Footnote();
}
