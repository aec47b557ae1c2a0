using Xunit;

namespace MailProxy.Store.Tests.Imap;

/// <summary>\Recent (RFC 3501 2.3.2): each message has this flag in only one session.</summary>
public sealed class ImapRecentTests
{
    private const string Mail = "Subject: x\r\n\r\nbody\r\n";

    [Fact]
    public async Task Only_select_removes_recent_from_other_sessions()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var client = await server.LogInAsync();
        await client.AppendAsync(Mail);
        await client.AppendAsync(Mail, "INBOX (\\Seen)");
        Assert.Contains("* 2 RECENT\r\n", await client.OkAsync("EXAMINE INBOX"), StringComparison.Ordinal);
        await client.OkAsync("CLOSE");
        Assert.Contains("(MESSAGES 2 RECENT 2)", await client.OkAsync("STATUS INBOX (MESSAGES RECENT)"), StringComparison.Ordinal);
        Assert.Contains("* 2 RECENT\r\n", await client.OkAsync("SELECT INBOX"), StringComparison.Ordinal);
        Assert.Contains("* SEARCH 1 2\r\n", await client.OkAsync("SEARCH RECENT"), StringComparison.Ordinal);
        Assert.Contains("* SEARCH 1\r\n", await client.OkAsync("SEARCH NEW"), StringComparison.Ordinal);
        Assert.Contains("* SEARCH\r\n", await client.OkAsync("SEARCH OLD"), StringComparison.Ordinal);
        await client.OkAsync("CLOSE");
        Assert.Contains("(RECENT 0)", await client.OkAsync("STATUS INBOX (RECENT)"), StringComparison.Ordinal);
        Assert.Contains("* 0 RECENT\r\n", await client.OkAsync("SELECT INBOX"), StringComparison.Ordinal);
        Assert.Contains("* SEARCH 1 2\r\n", await client.OkAsync("SEARCH OLD"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_message_is_recent_in_one_session_only()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var one = await server.LogInAsync();
        await using var two = await server.LogInAsync();
        await one.OkAsync("SELECT INBOX");
        await two.OkAsync("SELECT INBOX");
        await two.AppendAsync(Mail);
        Assert.Contains("* 1 EXISTS\r\n* 0 RECENT\r\n", await one.OkAsync("NOOP"), StringComparison.Ordinal);
        await one.AppendAsync(Mail);
        Assert.Contains("* 2 EXISTS\r\n* 1 RECENT\r\n", await two.OkAsync("NOOP"), StringComparison.Ordinal);
        Assert.Contains("* 1 FETCH (FLAGS ())\r\n* 2 FETCH (FLAGS (\\Recent))\r\n", await one.OkAsync("FETCH 1:2 FLAGS"), StringComparison.Ordinal);
        Assert.Contains("* 1 FETCH (FLAGS (\\Recent))\r\n* 2 FETCH (FLAGS ())\r\n", await two.OkAsync("FETCH 1:2 FLAGS"), StringComparison.Ordinal);
    }
}
