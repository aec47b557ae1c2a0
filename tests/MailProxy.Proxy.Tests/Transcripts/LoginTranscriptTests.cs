using System.Net;
using System.Text;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Proxy.Transcripts;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Transcripts;

public sealed class LoginTranscriptTests
{
    private const string Password = "secret";

    private static readonly IPNetwork Everybody = IPNetwork.Parse("127.0.0.0/8");
    private static readonly string Plain = Convert.ToBase64String("\0alice@example.org\0secret"u8);

    [Theory]
    [InlineData(RigTransport.Linux, "a LOGIN alice@example.org secret")]
    [InlineData(RigTransport.Portable, "a LOGIN {17+}\r\nalice@example.org {6+}\r\nsecret")]
    [InlineData(RigTransport.Linux, "a AUTHENTICATE PLAIN")]
    public async Task An_operator_sees_what_client_proxy_and_store_say_but_no_password(RigTransport on, string login)
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 143);
        using var watch = await WatchAsync(rig, user: null);
        var client = await rig.ConnectAgainAsync();
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync(login);
        if (login.EndsWith("PLAIN", StringComparison.Ordinal))
        {
            await client.ExpectAsync("+ ");
            await client.SendLineAsync(Plain);
        }

        await store.AcceptImapLoginAsync();
        await client.ExpectAsync("a OK *");
        var lines = await ReadAsync(watch, "alice@example.org is logged in at store-1");
        Assert.Contains(lines, line => line is { From: "client", Text: "a LOGIN (left out)" or "a AUTHENTICATE PLAIN" });
        Assert.Contains(lines, line => line is { From: "proxy", To: "store" } && line.Text.StartsWith("L AUTHENTICATE PLAIN", StringComparison.Ordinal));
        Assert.Contains(lines, line => line is { From: "store" } && line.Text.StartsWith("L OK", StringComparison.Ordinal));
        Assert.Contains(lines, line => line is { From: "proxy", To: "client" } && line.Text.StartsWith("a OK", StringComparison.Ordinal));
        Assert.Contains(lines, line => line is { From: "note" } && line.Text.StartsWith("Routing took ", StringComparison.Ordinal));
        Assert.DoesNotContain(lines, line => line.Text.Contains(Password, StringComparison.Ordinal) || line.Text.Contains(Plain, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a AUTHENTICATE XOAUTH2", "dXNlcj1ib2IBYXV0aD1CZWFyZXIgU0VDUkVUAQE=", "SECRET")]
    [InlineData("a AUTHENTICATE NOSUCH", "hunter2", "hunter2")]
    [InlineData("hunter2 hunter2", "hunter2 hunter2 x", "hunter2")]
    public async Task The_proxys_answer_to_a_password_in_the_wrong_place_does_not_repeat_it(string first, string second, string secret)
    {
        await using var rig = new ProxyRig(RigTransport.Linux);
        using var watch = await WatchAsync(rig, user: null);
        var client = await rig.ConnectAgainAsync();
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync($"{first}\r\n{second}\r\nz NOOP");
        await client.ExpectUntilAsync("z OK *");
        var lines = await ReadAsync(watch, "z OK");
        Assert.DoesNotContain(lines, line => line.Text.Contains(secret, StringComparison.Ordinal) || line.Text.Contains(second, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_watched_user_is_seen_from_the_first_line_on_and_others_are_not()
    {
        await using var rig = new ProxyRig(RigTransport.Linux);
        using var watch = await WatchAsync(rig, "bob@example.org");
        foreach (var user in new[] { "alice@example.org", "bob@example.org" })
        {
            var client = await rig.ConnectAgainAsync();
            await client.ExpectAsync("* OK *");
            await client.SendLineAsync($"a LOGIN {user} wrong");
            await client.ExpectAsync("a NO *");
        }

        var lines = await ReadAsync(watch, "bad_credentials");
        Assert.Contains("connects to imap", lines[0].Text, StringComparison.Ordinal);
        Assert.Single(lines.Select(line => line.Session).Distinct());
        Assert.DoesNotContain(lines, line => line.Text.Contains("alice", StringComparison.Ordinal));
    }

    [Fact]
    public async Task After_the_end_of_the_watch_nothing_is_written_down()
    {
        await using var rig = new ProxyRig(RigTransport.Linux);
        var watch = await WatchAsync(rig, user: null);
        watch.Dispose();
        var client = await rig.ConnectAgainAsync();
        await client.ExpectAsync("* OK *");
        Assert.False(await watch.Lines.WaitToReadAsync());
    }

    // Connects a client first, because the rig starts the node with its first client.
    private static async Task<LoginWatch> WatchAsync(ProxyRig rig, string? user)
    {
        var first = await rig.ConnectAsync(MailProtocol.Imap);
        await first.ExpectAsync("* OK *");
        return rig.Node.Transcripts.Watch(user is null ? null : user.Equals, Everybody);
    }

    private static async Task<List<TranscriptLine>> ReadAsync(LoginWatch watch, string last)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        var lines = new List<TranscriptLine>();
        while (lines.Count == 0 || !lines[^1].Text.StartsWith(last, StringComparison.Ordinal))
        {
            lines.Add(await watch.Lines.ReadAsync(patience.Token));
        }

        return lines;
    }
}
