using System.Text.RegularExpressions;
using MailProxy.MoveApi;
using Xunit;

namespace MailProxy.Store.Tests.Imap;

/// <summary>QRESYNC, NOTIFY, OBJECTID, SAVEDATE and PREVIEW.</summary>
public sealed class ImapSyncTests
{
    [Fact]
    public async Task A_client_that_comes_back_gets_only_what_has_changed()
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(6));
        var validity = Regex.Match(await scene.SayAsync("STATUS INBOX (UIDVALIDITY)"), @"\d+").Value;
        await scene.RefuseAsync($"SELECT INBOX (QRESYNC ({validity} 7))", "BAD");
        await scene.One.OkAsync("ENABLE QRESYNC");
        await scene.One.OkAsync("UNSELECT");
        await scene.Other.OkAsync("STORE 3 +FLAGS (\\Seen)");
        await scene.Other.OkAsync("MOVE 1:2,6 Trash");

        Assert.EndsWith(
            "|VANISHED (EARLIER) 1:2,6|1 FETCH (UID 3 FLAGS (\\Seen) MODSEQ (8))", await scene.SayAsync($"SELECT INBOX (QRESYNC ({validity} 7))"),
            StringComparison.Ordinal);
        Assert.EndsWith("|VANISHED (EARLIER) 2", await scene.SayAsync($"SELECT INBOX (QRESYNC ({validity} 7 2,4:5 (1 2)))"), StringComparison.Ordinal);
        Assert.DoesNotContain("VANISHED", await scene.SayAsync($"SELECT INBOX (QRESYNC ({validity} 9))"), StringComparison.Ordinal);
        Assert.DoesNotContain("VANISHED", await scene.SayAsync("SELECT INBOX (QRESYNC (1 7))"), StringComparison.Ordinal);
        await scene.ExpectAsync("UID FETCH 4:* FLAGS (CHANGEDSINCE 8 VANISHED)", "VANISHED (EARLIER) 6");
        await scene.RefuseAsync("FETCH 1 FLAGS (CHANGEDSINCE 8 VANISHED)", "BAD");
    }

    [Fact]
    public async Task Select_describes_one_moment_while_mail_arrives()
    {
        await using var scene = await ImapScene.StartAsync();
        var arriving = Task.Run(
            async () =>
            {
                foreach (var message in ImapScene.Plain(200))
                {
                    await scene.Other.AppendAsync(message);
                }
            },
            TestContext.Current.CancellationToken);

        while (!arriving.IsCompleted)
        {
            Assert.Equal(1, Regex.Count(await scene.SayAsync("SELECT INBOX"), "EXISTS"));
        }

        await arriving;
    }

    [Fact]
    public async Task The_mod_sequence_that_a_client_is_told_does_not_pass_an_expunge_that_waits()
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(2));
        await scene.One.OkAsync("ENABLE QRESYNC");
        await scene.Other.OkAsync("MOVE 1 Trash");
        await scene.Other.OkAsync("STORE 1 +FLAGS (\\Seen)");

        Assert.Matches(@"\* 2 FETCH .*MODSEQ \(5\)\)\r\nt\d+ OK \[HIGHESTMODSEQ 3\]", await scene.One.OkAsync("FETCH 1 UID"));
        Assert.Matches(@"^\* VANISHED 1\r\nt\d+ OK \[HIGHESTMODSEQ 5\]", await scene.One.OkAsync("NOOP"));
    }

    [Fact]
    public async Task Notify_reports_all_mailboxes_without_a_command()
    {
        await using var scene = await ImapScene.StartAsync();
        await scene.RefuseAsync("NOTIFY SET (personal (AnnotationChange))", "NO [BADEVENT (MessageNew MessageExpunge FlagChange");
        foreach (var group in (string[])["personal (MessageNew", "inboxes (MessageExpunge FlagChange", "selected (FlagChange", "selected (MailboxName"])
        {
            await scene.RefuseAsync($"NOTIFY SET ({group}))", "BAD MessageNew and");
        }

        await scene.One.OkAsync(
            "NOTIFY SET (selected (MessageNew (UID RFC822.SIZE) MessageExpunge)) (mailboxes Junk NONE)"
            + " (personal (MessageNew MessageExpunge MailboxName SubscriptionChange))");

        await scene.Other.AppendAsync("x\r\n", "Junk");
        await scene.Other.AppendAsync("x\r\n", "Sent");
        Assert.Matches(@"^\* STATUS ""Sent"" \(MESSAGES 1 UIDNEXT 2 UIDVALIDITY \d+ UNSEEN 1\)", await scene.One.ReadLineAsync());
        await scene.Other.OkAsync("RENAME Sent Gone");
        Assert.Equal("* LIST () \"/\" \"Gone\" (\"OLDNAME\" (\"Sent\"))\r\n", await scene.One.ReadLineAsync());
        await scene.Other.OkAsync("DELETE Gone");
        Assert.Equal("* LIST (\\NonExistent) \"/\" \"Gone\"\r\n", await scene.One.ReadLineAsync());
        await scene.Other.OkAsync("SUBSCRIBE news");
        Assert.Equal("* LIST (\\NonExistent \\Subscribed) \"/\" \"news\"\r\n", await scene.One.ReadLineAsync());
        await scene.Other.AppendAsync("x\r\n");
        Assert.Equal("* 1 EXISTS\r\n", await scene.One.ReadLineAsync());
        await scene.One.ReadLineAsync();
        Assert.Equal("* 1 FETCH (UID 1 RFC822.SIZE 3)\r\n", await scene.One.ReadLineAsync());

        await scene.One.OkAsync("NOTIFY NONE");
        await scene.Other.AppendAsync("x\r\n", "Trash");
        await scene.ExpectAsync("NOOP", "");
    }

    [Fact]
    public async Task Ids_survive_a_move_and_a_new_name_and_differ_for_other_content()
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(2));
        var mailbox = Regex.Match(await scene.One.OkAsync("CREATE a"), @"MAILBOXID \(\w+\)").Value;
        var id = Regex.Match(await scene.SayAsync("FETCH 2 (EMAILID THREADID)"), @"EMAILID \((\w+)\) THREADID NIL").Groups[1].Value;
        await scene.One.OkAsync("MOVE 1:2 a");
        await scene.One.OkAsync("RENAME a b");

        Assert.Contains($"[{mailbox}]", await scene.SayAsync("SELECT b"), StringComparison.Ordinal);
        await scene.ExpectAsync($"SEARCH EMAILID {id}", "SEARCH 2");
        Assert.DoesNotContain(mailbox, await scene.SayAsync("STATUS INBOX (MAILBOXID)"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_save_date_is_not_the_date_that_the_client_gave()
    {
        await using var scene = await ImapScene.StartAsync();
        await scene.One.AppendAsync("x\r\n", "INBOX (word) \"01-Jan-2001 00:00:00 +0000\"");
        await scene.ExpectAsync("SEARCH SAVEDATESUPPORTED ON 1-Jan-2001 SAVEDSINCE 1-Jan-2020 NOT SAVEDBEFORE 1-Jan-2020", "SEARCH 1");
        Assert.DoesNotContain("-2001 ", await scene.SayAsync("FETCH 1 SAVEDATE"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Subject: x\r\n\r\n one\r\n\r\ntwo\r\n", "\"one two\"")]
    [InlineData("Content-Type: text/html\r\n\r\n<html><head><style>p{}</style></head><body><p>a &amp; b</p></body></html>", "\"a & b\"")]
    [InlineData("Content-Type: text/plain; charset=latin1\r\nContent-Transfer-Encoding: base64\r\n\r\n/A==\r\n", "{2}|\u00c3\u00bc")]
    [InlineData("Content-Type: image/png\r\n\r\nxx\r\n", "\"\"")]
    public async Task A_preview_is_the_start_of_the_text(string message, string preview)
    {
        await using var scene = await ImapScene.StartAsync(message);
        await scene.ExpectAsync("FETCH 1 (PREVIEW (LAZY) FLAGS)", $"1 FETCH (PREVIEW {preview} FLAGS ())");
    }
}
