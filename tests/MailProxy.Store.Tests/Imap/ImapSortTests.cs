using MailProxy.Store.Imap.Sort;
using MailProxy.Store.Tests.Engine;
using Xunit;

namespace MailProxy.Store.Tests.Imap;

/// <summary>SORT, THREAD, PARTIAL and CONTEXT=SEARCH.</summary>
public sealed class ImapSortTests
{
    private static readonly string[] Mail =
    [
        "From: \"Zo\\\"e\" <amy@a>\r\nSubject: Re: plan\r\nDate: 3 Jan 2020 10:00 +0000\r\nMessage-ID: <1@x>\r\nReferences: <2@x>\r\n\r\n",
        "From: =?utf-8?q?=C3=84nne?= <cy@a>\r\nSubject: [list] Plan\r\nDate: 3 Jan 2020 11:00 +0200\r\nMessage-ID: <2@x>\r\n\r\n",
        "From: bo@a\r\nSubject: apples\r\nDate: 1 Jan 2020 10:00 +0000\r\nIn-Reply-To: <lost@x>\r\n\r\n",
        "Subject: pears\r\nDate: 4 Jan 2020 10:00 +0000\r\nReferences: <lost@x>\r\n\r\n",
        "Subject: Fwd: plan\r\nDate: 5 Jan 2020 10:00 +0000\r\nMessage-ID: <5@x>\r\nReferences: <5@x>\r\n\r\n",
    ];

    [Theory]
    [InlineData("SORT (DATE) UTF-8 ALL", "SORT 3 2 1 4 5")]
    [InlineData("SORT (REVERSE SUBJECT) UTF-8 ALL", "SORT 1 2 5 4 3")]
    [InlineData("SORT (FROM REVERSE DATE) UTF-8 ALL", "SORT 5 4 1 3 2")]
    [InlineData("UID SORT (DISPLAYFROM) UTF-8 FROM @a", "SORT 2 3 1")]
    [InlineData("SORT RETURN (MIN ALL COUNT) (DATE) UTF-8 ALL", "ESEARCH MIN 3 ALL 3,2,1,4:5 COUNT 5")]
    [InlineData("THREAD ORDEREDSUBJECT UTF-8 ALL", "THREAD (3)(2 (1)(5))(4)")]
    [InlineData("THREAD REFERENCES UTF-8 ALL", "THREAD ((3)(4))(2 (1)(5))")]
    [InlineData("THREAD REFERENCES UTF-8 1:3", "THREAD (3)(2 1)")]
    [InlineData("THREAD REFERENCES UTF-8 DELETED", "THREAD")]
    [InlineData("SEARCH RETURN (PARTIAL -1:-2 COUNT) SUBJECT plan", "ESEARCH PARTIAL (-1:-2 2,5) COUNT 3")]
    [InlineData("SEARCH RETURN (PARTIAL 4294967295:6) ALL", "ESEARCH PARTIAL (6:4294967295 NIL)")]
    [InlineData("UID FETCH 1:* UID (PARTIAL -2:-2)", "4 FETCH (UID 4)")]
    public async Task Messages_come_in_the_order_that_is_asked_for(string command, string answer)
    {
        await using var scene = await ImapScene.StartAsync(Mail);
        await scene.ExpectAsync(command, answer);
    }

    [Theory]
    [InlineData("RE: [A] FWD[2]: X (FWD)", "X", true)]
    [InlineData("[FWD: RE: X]", "X", true)]
    [InlineData("[A] [B]", "[B]", false)]
    [InlineData("REPORT: X", "REPORT: X", false)]
    [InlineData("RE:", "", true)]
    public void Marks_are_no_part_of_a_subject(string subject, string text, bool isReply) => Assert.Equal(new(text, isReply), BaseSubject.Of(subject));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Every_message_is_in_one_thread_whatever_it_refers_to(int seed)
    {
        var (random, threads) = (new Random(seed), new ReferenceThreads());
        for (var number = 1U; number <= 100_000; number++)
        {
            var references = seed == 1 ? [$"{number - 1}"] : Enumerable.Range(0, random.Next(4)).Select(_ => $"{random.Next(150_000)}");
            threads.Add(new() { Number = number, Subject = new($"{random.Next(1_000)}", random.Next(2) == 0) }, $"{number}", references);
        }

        var numbers = ThreadNode.Describe(threads.Finish()).Split(['(', ')', ' '], StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal((100_000, 100_000), (numbers.Length, numbers.Distinct().Count()));
    }

    [Fact]
    public async Task A_search_says_that_it_could_not_read_an_expunged_message()
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(2));
        await scene.Other.OkAsync("MOVE 1 Trash");
        Assert.Contains(" OK [EXPUNGEISSUED] ", await scene.One.OkAsync("SEARCH BODY body"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SUBJECT mail")]
    [InlineData("BODY body")]
    public async Task A_search_that_misses_a_message_says_so_while_the_expunge_is_still_being_written(string key)
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(2));
        await scene.Other.OkAsync(@"STORE 1 +FLAGS (\Deleted)");
        using var held = new HeldGroup(scene.Server.Engine.Parts.Committer);
        var expunge = scene.Other.OkAsync("EXPUNGE");
        await held.IsWritten;

        Assert.Matches(@"SEARCH 1 2\r| OK \[EXPUNGEISSUED\] ", await scene.One.OkAsync($"SEARCH {key}"));

        held.Release();
        await expunge;
    }

    [Fact]
    public async Task A_search_is_kept_up_to_date_until_it_is_cancelled()
    {
        await using var scene = await ImapScene.StartAsync(ImapScene.Plain(3));
        await scene.ExpectAsync("SEARCH RETURN (UPDATE COUNT) UNSEEN UID 2:*", "ESEARCH COUNT 2");
        var tag = scene.One.Tag;

        await scene.ExpectAsync("STORE 1:2 +FLAGS.SILENT (\\Seen)", "ESEARCH REMOVEFROM (0 2)");
        await scene.Other.OkAsync("MOVE 3 Trash");
        await scene.Other.AppendAsync("x\r\n");
        await scene.ExpectAsync("NOOP", "ESEARCH REMOVEFROM (0 3)|3 EXPUNGE|3 EXISTS|ESEARCH ADDTO (0 3)");

        await scene.One.OkAsync($"CANCELUPDATE \"{tag}\"");
        await scene.ExpectAsync("STORE 2 -FLAGS.SILENT (\\Seen)", "");
    }
}
