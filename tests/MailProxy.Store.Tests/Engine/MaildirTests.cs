using System.Diagnostics;
using System.Text.RegularExpressions;
using CsCheck;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Maildir;
using MailProxy.Store.Engine.Repair;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class MaildirTests() : EngineTests(EngineKind.Maildir)
{
    private const string Dovecot = "/usr/lib/dovecot/imap";
    private const string Message = "Subject: one\r\n\r\ntext\r\n";

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Dovecot_reads_the_Maildir_with_its_uids_flags_and_dates()
    {
        await using var store = await OpenAsync();
        var mail = await store.Engine.OpenUserAsync(Alice, Stop);
        await mail.CreateAsync("Old/Würzburg", SpecialUse.None, Stop);
        await using var mailbox = await store.MailboxAsync(Alice, "Old/Würzburg");
        for (var i = 0; i < 4; i++)
        {
            await store.AppendAsync(mailbox, Message, MessageFlags.Draft, "$Label1");
        }

        await store.Engine.Maildirs!.RunAsync();
        await mailbox.ExpungeAsync([1, 4], Stop);
        await mailbox.StoreFlagsAsync([3], FlagChange.Replace, MessageFlags.Seen | MessageFlags.Flagged, ["work"], null, Stop);
        await mail.RenameAsync("Old", "New", Stop);
        await mail.DeleteAsync("Junk", Stop);
        var validity = mailbox.Snapshot.UidValidity;
        await store.CloseAsync();

        var answer = await AskDovecotAsync(
            store.Data, Path.Combine(store.Data, "maildir", Alice), "LIST \"\" *", "LSUB \"\" S*", "EXAMINE New.W&APw-rzburg",
                "UID FETCH 1:* (FLAGS INTERNALDATE BODY.PEEK[])");

        Assert.Equal(
            ["Archive", "Drafts", "INBOX", "New", "New.W&APw-rzburg", "Sent", "Trash"],
            answer.Split("\r\n").Where(line => line.StartsWith("* LIST", StringComparison.Ordinal)).Select(line => line.Split(' ')[^1])
                .Order(StringComparer.Ordinal));
        Assert.Matches(@"\* LSUB .* Sent\r\n", answer);
        Assert.Contains($"[UIDVALIDITY {validity}]", answer, StringComparison.Ordinal);
        Assert.Contains("[UIDNEXT 5]", answer, StringComparison.Ordinal);
        Assert.Contains($"* 1 FETCH (UID 2 FLAGS (\\Draft $Label1) INTERNALDATE \"03-Feb-2026 11:05:06 +0000\" BODY[] {{22}}\r\n{Message})", answer,
            StringComparison.Ordinal);
        Assert.Contains("* 2 FETCH (UID 3 FLAGS (\\Flagged \\Seen work)", answer, StringComparison.Ordinal);
        Assert.DoesNotContain("Error", answer, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task After_the_documented_step_no_mod_sequence_falls_at_Dovecot()
    {
        await using var store = await OpenAsync();
        await (await store.Engine.OpenUserAsync(Alice, Stop)).CreateAsync("-a b", SpecialUse.None, Stop);
        await using var mailbox = await store.MailboxAsync(Alice, "-a b");
        await store.AppendAsync(mailbox, Message);
        await store.Engine.Parts.Committer.SubmitAsync(
            group =>
            {
                var state = ((OpenMailbox)mailbox).State;
                group.Touch(state);
                return state.PendingCounters = state.PendingCounters with { HighestModSeq = Setback.ModSeqAt(DateTimeOffset.UtcNow) };
            },
            Stop);
        var known = mailbox.Snapshot.HighestModSeq;
        await store.CloseAsync();
        var recipe = PageBlock.Containing("store-engines.md", "--min-highest-modseq").Text;
        var answer = await AskDovecotAfterAsync(recipe, store.Data, Path.Combine(store.Data, "maildir", Alice), "STATUS \"-a b\" (HIGHESTMODSEQ)");
        Assert.True(ulong.Parse("0" + Regex.Match(answer, @"HIGHESTMODSEQ (\d+)").Groups[1].Value, null) >= known, answer);
    }

    [Theory]
    [InlineData(EngineKind.Heap)]
    [InlineData(EngineKind.Maildir)]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task A_Maildir_of_Dovecot_is_imported_with_its_uids_and_only_once(EngineKind engine)
    {
        using var folder = new TempDirectory();
        const string Append = "APPEND W&APw-rzburg.Mai (\\Seen $Label1) \"03-Feb-2020 04:05:06 +0000\" {22+}\r\n" + Message;
        var answer = await AskDovecotAsync(
            folder.Path, folder.Path, "CREATE W&APw-rzburg.Mai", "SUBSCRIBE W&APw-rzburg.Mai", Append, Append, Append, Append, "SELECT W&APw-rzburg.Mai",
                "STORE 1,4 +FLAGS \\Deleted",
            "EXPUNGE", "SELECT INBOX");
        await File.WriteAllTextAsync(folder.File("new/1.unlisted"), "Subject: new\n\ntext\n", Stop);
        await using var store = await OpenAsync(options => options.Engine = engine);

        var (first, second) = (new TransferCounts(), new TransferCounts());
        await using var desk = new MailDesk(store.Engine, ownsEngine: false);
        await desk.ImportAsync(MaildirReader.Read(folder.Path, "Alice@Example.org").ToAsyncEnumerable(), first, Stop);
        await desk.ImportAsync(MaildirReader.Read(folder.Path, Alice).ToAsyncEnumerable(), second, Stop);

        Assert.Equal((3, 0, 0, 3), (first.Messages, first.Skipped, second.Messages, second.Skipped));
        await using var mailbox = await store.MailboxAsync(Alice, "Würzburg/Mai");
        Assert.Contains($"[APPENDUID {mailbox.Snapshot.UidValidity} 4]", answer, StringComparison.Ordinal);
        Assert.Equal([2u, 3u, 5u], [.. Uids(mailbox), mailbox.Snapshot.UidNext]);
        var message = mailbox.Snapshot.Messages[0];
        Assert.Equal(
            (MessageFlags.Seen, "$Label1", 2020, Message), (message.Flags, message.Keywords[0], message.InternalDate.Year, await ContentAsync(mailbox, 2)));
        Assert.Contains("Würzburg/Mai", await (await store.Engine.OpenUserAsync(Alice, Stop)).ListSubscriptionsAsync(Stop));
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal("Subject: new\r\n\r\ntext\r\n", await ContentAsync(inbox, Uids(inbox).Single()));
    }

    [Fact]
    public async Task Files_of_other_programs_are_left_alone()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync(Message, Alice);
        await store.Engine.Maildirs!.RunAsync();
        string[] foreign = [$"{Alice}/.Junk/cur/1.other:2,S", $"{Bob}/cur/1.other:2,S", $"{Bob}/dovecot-uidlist"];
        foreach (var path in foreign.Select(name => Path.Combine(store.Data, "maildir", name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, "theirs", Stop);
        }

        await store.DeliverAsync(Message, Bob);
        await (await store.Engine.OpenUserAsync(Alice, Stop)).DeleteAsync("Junk", Stop);
        await store.CloseAsync();

        Assert.All(foreign, name => Assert.Equal("theirs", File.ReadAllText(Path.Combine(store.Data, "maildir", name))));
    }

    [Fact]
    public async Task A_Maildir_that_cannot_be_written_holds_up_no_other()
    {
        await using var store = await OpenAsync();
        var obstacle = Path.Combine(store.Data, "maildir", Alice);
        Directory.CreateDirectory(Path.GetDirectoryName(obstacle)!);
        await File.WriteAllTextAsync(obstacle, "", Stop);
        await store.DeliverAsync(Message, Alice, Bob);

        await store.Engine.Maildirs!.RunAsync();
        Assert.Single(Directory.GetFiles(Path.Combine(store.Data, "maildir", Bob, "cur")));

        File.Delete(obstacle);
        await store.Engine.Maildirs.RunAsync();
        Assert.Single(Directory.GetFiles(Path.Combine(obstacle, "cur")));
    }

    [Fact]
    public void A_shortened_name_is_not_the_folder_of_another_name()
    {
        var name = new string('a', 300);
        Assert.NotEqual(MaildirNames.OfMailbox(name), MaildirNames.OfMailbox(MaildirNames.OfMailbox(name)[1..]));
        Assert.NotEqual(FileNames.OfUser(name), FileNames.OfUser(FileNames.OfUser(name)));
    }

    [Fact]
    public void Any_name_gives_one_folder_below_its_parent() => Gen.String[Gen.OneOf(Gen.Char["./\\%&-2e5cü€ "], Gen.Char.AlphaNumeric), 1, 300].Sample(
        name =>
        {
            Assert.Equal(name, MaildirNames.Undotted(FileNames.Dotted(name)));
            Assert.DoesNotMatch(@"/|^\.", FileNames.OfUser(name));
            Assert.All(
                [FileNames.OfUser(name), MaildirNames.OfMailbox(name)], folder => Assert.InRange(System.Text.Encoding.UTF8.GetByteCount(folder), 1, 255));
            Assert.DoesNotContain('/', MaildirNames.OfMailbox(name));
        },
        seed: "0000000000M1", iter: 2_000);

    // Dovecot's IMAP process serves one Maildir on its standard input. It refuses to run as root.
    private static Task<string> AskDovecotAsync(string top, string maildir, params string[] commands) => AskDovecotAfterAsync("", top, maildir, commands);

    // No Dovecot runs that could look a user up. So the recipe's doveadm works without its option -u, as the user of the Maildir.
    private static async Task<string> AskDovecotAfterAsync(string recipe, string top, string maildir, params string[] commands)
    {
        Assert.SkipUnless(Programs.Has(Dovecot), "dovecot-imapd is not installed");
        var script = $$"""
            printf 'mail_location = maildir:%s\nssl = no\n' "$1" >"$1/test.conf"
            as=
            if [ "$(id -u)" = 0 ]; then
              chmod a+x "$1" "$2" && chown -R nobody "$1" && as='setpriv --reuid=nobody --regid=nogroup --clear-groups'
            fi
            home=$1 user=alice
            doveadm() { verb="$1 $2"; shift 4; env -i USER=alice HOME="$home" $as /usr/bin/doveadm -c "$home/test.conf" -o stats_writer_socket_path= $verb "$@" 2>&1; }
            {{recipe}}
            exec env -i USER=alice TZ=UTC HOME="$1" $as {{Dovecot}} -c "$1/test.conf" 2>&1
            """;
        using var process =
            Process.Start(new ProcessStartInfo("sh", ["-c", script, "sh", maildir, top]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        var answer = "";
        foreach (var command in commands.Append("LOGOUT"))
        {
            await process.StandardInput.WriteAsync($"tag {command}\r\n");
            for (var line = ""; !line.StartsWith("tag ", StringComparison.Ordinal); answer += line + "\r\n")
            {
                line = await process.StandardOutput.ReadLineAsync(Stop) ?? throw new EndOfStreamException(answer);
            }
        }

        await process.WaitForExitAsync(Stop);
        return Regex.Replace(answer, @" ?\\Recent", "");
    }
}
