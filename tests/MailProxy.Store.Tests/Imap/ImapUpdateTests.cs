using Xunit;

namespace MailProxy.Store.Tests.Imap;

/// <summary>How and when a session learns of another session's changes.</summary>
public sealed class ImapUpdateTests
{
    private const string Mail = "Subject: x\r\n\r\nbody\r\n";

    [Fact]
    public async Task A_keyword_stays_in_the_list_of_flags_when_its_last_message_is_gone()
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(1));
        await scene.One.OkAsync(@"STORE 1 +FLAGS (\Deleted $Label3)");
        await scene.One.OkAsync("CLOSE");

        Assert.Matches(@"\* FLAGS \([^)]* \$Label3\)", await scene.One.OkAsync("SELECT INBOX"));
    }

    [Fact]
    public async Task Idle_reports_new_mail_flags_and_expunges_at_once()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var idler = await server.LogInAsync();
        await using var other = await server.LogInAsync();
        await other.AppendAsync(Mail);
        await idler.OkAsync("SELECT INBOX");
        await idler.SendAsync("i IDLE\r\n");
        Assert.StartsWith("+ ", await idler.ReadLineAsync(), StringComparison.Ordinal);
        await other.AppendAsync(Mail);
        Assert.Equal("* 2 EXISTS\r\n", await idler.ReadLineAsync());
        Assert.Equal("* 2 RECENT\r\n", await idler.ReadLineAsync());
        await other.OkAsync("SELECT INBOX");
        await other.OkAsync("STORE 1 +FLAGS (\\Deleted)");
        Assert.Equal("* 1 FETCH (UID 1 FLAGS (\\Deleted \\Recent))\r\n", await idler.ReadLineAsync());
        await other.OkAsync("EXPUNGE");
        Assert.Equal("* 1 EXPUNGE\r\n", await idler.ReadLineAsync());
        Assert.Equal("* 1 RECENT\r\n", await idler.ReadLineAsync());
        await idler.SendAsync("DONE\r\n");
        Assert.StartsWith("i OK ", await idler.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Contains("* SEARCH 2\r\n", await idler.OkAsync("UID SEARCH ALL"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sequence_numbers_do_not_change_during_fetch_and_search()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var one = await server.LogInAsync();
        await using var two = await server.LogInAsync();
        foreach (var _ in Enumerable.Range(0, 3))
        {
            await one.AppendAsync(Mail);
        }

        await one.OkAsync("SELECT INBOX");
        await two.OkAsync("SELECT INBOX");
        await two.OkAsync("STORE 1:2 +FLAGS.SILENT (\\Deleted)");
        Assert.Contains("* 2 EXPUNGE\r\n* 1 EXPUNGE\r\n", await two.OkAsync("EXPUNGE"), StringComparison.Ordinal);
        await two.AppendAsync(Mail);

        var fetch = await one.OkAsync("FETCH 3 UID");
        Assert.Contains("* 3 FETCH (UID 3)\r\n", fetch, StringComparison.Ordinal);
        Assert.Contains("* 4 EXISTS\r\n", fetch, StringComparison.Ordinal);
        Assert.DoesNotContain("EXPUNGE", fetch, StringComparison.Ordinal);
        Assert.DoesNotContain("EXPUNGE", await one.OkAsync("SEARCH ALL"), StringComparison.Ordinal);
        Assert.Contains(" OK [EXPUNGEISSUED] ", await one.CommandAsync("FETCH 1 BODY[]"), StringComparison.Ordinal);
        Assert.Contains("* 2 EXPUNGE\r\n* 1 EXPUNGE\r\n", await one.OkAsync("NOOP"), StringComparison.Ordinal);
        Assert.Contains("* 2 FETCH (UID 4)\r\n", await one.OkAsync("FETCH 2 UID"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mod_sequences_find_changes_and_prevent_lost_updates()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var one = await server.LogInAsync();
        await using var two = await server.LogInAsync();
        await one.AppendAsync(Mail);
        await one.AppendAsync(Mail);
        var selected = await one.OkAsync("SELECT INBOX (CONDSTORE)");
        var modSeq = ulong.Parse(selected.Split("HIGHESTMODSEQ ")[1].Split(']')[0], System.Globalization.CultureInfo.InvariantCulture);
        await two.OkAsync("SELECT INBOX");
        await two.OkAsync("STORE 1 +FLAGS (\\Flagged)");
        Assert.Contains("[MODIFIED 1]", await one.OkAsync($"STORE 1:2 (UNCHANGEDSINCE {modSeq}) +FLAGS.SILENT (\\Seen)"), StringComparison.Ordinal);
        var changed = await one.OkAsync($"UID FETCH 1:* (FLAGS) (CHANGEDSINCE {modSeq})");
        Assert.Contains("* 1 FETCH (UID 1 FLAGS (\\Flagged \\Recent) MODSEQ (", changed, StringComparison.Ordinal);
        Assert.Contains("* 2 FETCH (UID 2 FLAGS (\\Seen \\Recent) MODSEQ (", changed, StringComparison.Ordinal);
        Assert.Contains("* SEARCH 1 2 (MODSEQ ", await one.OkAsync($"SEARCH MODSEQ {modSeq + 1}"), StringComparison.Ordinal);
        Assert.Contains("HIGHESTMODSEQ ", await one.OkAsync("STATUS INBOX (HIGHESTMODSEQ)"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copies_and_moves_return_old_and_new_uids()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var client = await server.LogInAsync();
        foreach (var _ in Enumerable.Range(0, 3))
        {
            await client.AppendAsync(Mail, "INBOX (\\Seen)");
        }

        await client.OkAsync("SELECT INBOX");
        Assert.Matches(@"OK \[COPYUID \d+ 1,3 1:2\] ", await client.OkAsync("COPY 1,3 Archive"));
        var moved = await client.OkAsync("UID MOVE 1:2 Trash");
        Assert.Matches(@"^\* OK \[COPYUID \d+ 1:2 1:2\] Moved\.\r\n\* 2 EXPUNGE\r\n\* 1 EXPUNGE\r\n", moved);
        Assert.Contains("(MESSAGES 2 UNSEEN 0)", await client.OkAsync("STATUS Archive (MESSAGES UNSEEN)"), StringComparison.Ordinal);
        await client.OkAsync("STORE 1 +FLAGS (\\Deleted)");
        Assert.DoesNotContain("EXPUNGE\r\n", await client.OkAsync("UID EXPUNGE 1:2"), StringComparison.Ordinal);
        Assert.DoesNotContain("* 1 EXPUNGE", await client.OkAsync("CLOSE"), StringComparison.Ordinal);
        Assert.Contains("(MESSAGES 0)", await client.OkAsync("STATUS INBOX (MESSAGES)"), StringComparison.Ordinal);
        Assert.Contains(" BAD Not allowed now: no mailbox is selected", await client.CommandAsync("FETCH 1 FLAGS"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silent_store_reports_keywords_set_by_another_session()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var one = await server.LogInAsync();
        await using var two = await server.LogInAsync();
        await one.AppendAsync(Mail);
        await one.OkAsync("SELECT INBOX");
        await two.OkAsync("EXAMINE INBOX");
        await two.OkAsync("SELECT INBOX");
        await one.OkAsync("STORE 1 +FLAGS ($Forwarded)");
        Assert.Contains("* 1 FETCH (UID 1 FLAGS (\\Seen $Forwarded))\r\n", await two.OkAsync("UID STORE 1 +FLAGS.SILENT (\\Seen)"), StringComparison.Ordinal);
        Assert.DoesNotContain("FETCH", await two.OkAsync("UID STORE 1 -FLAGS.SILENT (\\Seen $FORWARDED)"), StringComparison.Ordinal);
        Assert.DoesNotContain("FETCH", await two.OkAsync("UID STORE 1 FLAGS.SILENT (Work)"), StringComparison.Ordinal);
        await two.OkAsync("ENABLE CONDSTORE");
        await one.OkAsync("STORE 1 -FLAGS (Work)");
        Assert.Matches("FETCH \\(UID 1 FLAGS \\(\\\\Seen\\) MODSEQ ", await two.OkAsync("UID STORE 1 +FLAGS.SILENT (\\Seen)"));
        Assert.Matches("FETCH \\(UID 1 MODSEQ ", await two.OkAsync("UID STORE 1 +FLAGS.SILENT (\\Flagged)"));
    }

    [Fact]
    public async Task Commands_for_expunged_messages_succeed()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var one = await server.LogInAsync();
        await using var two = await server.LogInAsync();
        foreach (var _ in Enumerable.Range(0, 5))
        {
            await one.AppendAsync(Mail);
        }

        await one.OkAsync("SELECT INBOX");
        await two.OkAsync("SELECT INBOX");
        await one.OkAsync("STORE 1:4 +FLAGS.SILENT (\\Deleted)");
        await one.OkAsync("UID EXPUNGE 1");
        Assert.Contains(" OK UID STORE completed.", await two.OkAsync("UID STORE 1,3 +FLAGS.SILENT (\\Seen)"), StringComparison.Ordinal);
        await two.OkAsync("EXAMINE INBOX");
        await one.OkAsync("UID EXPUNGE 2");
        Assert.Contains(" OK UID FETCH completed.", await two.OkAsync("UID FETCH 2 (BODY[])"), StringComparison.Ordinal);
        await two.OkAsync("SELECT INBOX");
        await one.OkAsync("UID EXPUNGE 3");
        Assert.Contains(" OK [EXPUNGEISSUED] ", await two.OkAsync("STORE 1 +FLAGS (\\Seen)"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_use_of_condstore_returns_the_highest_mod_sequence()
    {
        await using var server = await ImapTestServer.StartAsync();
        foreach (var command in new[] { "ENABLE CONDSTORE", "FETCH 1 MODSEQ", "FETCH 1 FLAGS (CHANGEDSINCE 1)", "SEARCH MODSEQ 1",
            "STORE 1 (UNCHANGEDSINCE 1) FLAGS ()", "STATUS Trash (HIGHESTMODSEQ)" })
        {
            await using var client = await server.LogInAsync();
            await client.AppendAsync(Mail);
            await client.OkAsync("SELECT INBOX");
            Assert.Matches(@"\* OK \[HIGHESTMODSEQ \d+\] ", await client.OkAsync(command));
            Assert.DoesNotContain("* OK [HIGHESTMODSEQ ", await client.OkAsync(command), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_search_returns_the_mod_sequence_of_its_results()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var client = await server.LogInAsync();
        foreach (var _ in Enumerable.Range(0, 3))
        {
            await client.AppendAsync(Mail);
        }

        await client.OkAsync("SELECT INBOX (CONDSTORE)");
        var modSeqs = new Dictionary<int, string>();
        foreach (var message in new[] { 1, 3, 2 })
        {
            modSeqs[message] = (await client.OkAsync($"STORE {message} +FLAGS (\\Flagged)")).Split("MODSEQ (")[1].Split(')')[0];
        }

        Assert.Contains($" MIN 1 MODSEQ {modSeqs[1]}\r\n", await client.OkAsync("SEARCH RETURN (MIN) MODSEQ 1"), StringComparison.Ordinal);
        Assert.Contains($" MAX 3 MODSEQ {modSeqs[3]}\r\n", await client.OkAsync("SEARCH RETURN (MAX) MODSEQ 1"), StringComparison.Ordinal);
        Assert.Contains($" MIN 1 MAX 3 MODSEQ {modSeqs[3]}\r\n", await client.OkAsync("SEARCH RETURN (MIN MAX) MODSEQ 1"), StringComparison.Ordinal);
        Assert.Contains($" MIN 1 COUNT 3 MODSEQ {modSeqs[2]}\r\n", await client.OkAsync("SEARCH RETURN (MIN COUNT) MODSEQ 1"), StringComparison.Ordinal);
        Assert.Contains($"* SEARCH 1 2 3 (MODSEQ {modSeqs[2]})\r\n", await client.OkAsync("SEARCH MODSEQ 1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_keyword_is_announced_before_a_message_has_it()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var one = await server.LogInAsync();
        await using var two = await server.LogInAsync();
        await one.AppendAsync(Mail);
        await one.OkAsync("SELECT INBOX");
        await two.OkAsync("EXAMINE INBOX");
        const string Flags = "* FLAGS (\\Answered \\Flagged \\Deleted \\Seen \\Draft new)\r\n* OK [PERMANENTFLAGS (";
        Assert.StartsWith(
            $"{Flags}\\Answered \\Flagged \\Deleted \\Seen \\Draft new \\*)] ", await one.OkAsync("STORE 1 +FLAGS (new)"), StringComparison.Ordinal);
        Assert.StartsWith("* 1 FETCH ", await one.OkAsync("STORE 1 +FLAGS (NEW \\Seen)"), StringComparison.Ordinal);
        Assert.StartsWith($"{Flags})] Flags cannot be changed.\r\n* 1 FETCH ", await two.OkAsync("NOOP"), StringComparison.Ordinal);
        await two.AppendAsync(Mail, "INBOX (other)");
        Assert.Matches(@"^\* FLAGS \(.* new other\)\r\n\* OK .*\r\n\* 2 EXISTS\r\n", await one.OkAsync("NOOP"));
    }

    [Fact]
    public async Task Only_the_tagged_response_follows_bye()
    {
        await using var server = await ImapTestServer.StartAsync();
        await using var one = await server.LogInAsync();
        await using var two = await server.LogInAsync();
        await one.AppendAsync(Mail);
        await one.OkAsync("SELECT INBOX");
        await two.AppendAsync(Mail);
        await one.SendAsync("z LOGOUT\r\n");
        Assert.Matches(@"^\* BYE [^\r]*\r\nz OK [^\r]*\r\n$", await one.ReadToEndAsync());
    }
}
