using MailProxy.Moves.ForeignStores.Clients;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

public sealed class RoundTripTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, ClassData(typeof(Pairs))]
    public async Task Unchanged_folders_add_no_round_trip_to_the_hold(Kind from, Kind to) =>
        Assert.Equal(await CountInHoldAsync(from, to, folders: 5), await CountInHoldAsync(from, to, folders: 200));

    [Fact]
    public async Task A_folder_that_changes_while_all_are_listed_is_listed_again()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.Old.Deliver(Alice, "t", "Trash");
        rig.Network.Before("old EXAMINE", () =>
        {
            rig.Old.Disk.Delete(Alice, "Trash");
            rig.Old.Expunge(Alice, 1);
        });
        await using var imap = await LogInAsync(rig);

        var mailbox = await new ImapSession(imap, hasGuids: true).ReadAsync(withMessages: true, Stop);

        Assert.Equal(["INBOX 2", "Work 1"], mailbox.AllMail().Select(mail => $"{mail.Folder.Name} {mail.Uid}").Order());
        Assert.Equal(2, mailbox.Folders.Count);
    }

    [Fact]
    public async Task A_command_that_was_not_announced_runs_in_the_callers_folder()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        await using var imap = await LogInAsync(rig);
        FolderVisit VisitOf(string name) => new([ImapClient.Examine(name), ImapClient.FetchContents("1")]);
        imap.Plan([VisitOf("INBOX"), VisitOf("Work")]);

        await imap.RunAsync(ImapClient.Examine("INBOX"), Stop);
        var fetched = await new ImapSession(imap).FetchAsync(2, Stop);

        Assert.Contains("old EXAMINE \"Work\"", rig.Network.Requests);
        Assert.Equal(MemoryStore.ContentOf("b"), Encoding.ASCII.GetString(fetched!.Value.Content));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Nothing_is_sent_ahead_while_a_close_could_expunge(bool isPlannedFirst)
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        await using var imap = await LogInAsync(rig);
        FolderVisit[] visits = [new([ImapClient.Examine("Work"), "CLOSE"])];

        imap.Plan(isPlannedFirst ? visits : []);
        await imap.RunAsync("SELECT INBOX", Stop);
        if (!isPlannedFirst)
        {
            imap.Plan(visits);
        }

        await imap.RunAsync(ImapClient.Examine("Work"), Stop);

        Assert.DoesNotContain("old CLOSE", rig.Network.Requests);
    }

    private static async Task<ImapClient> LogInAsync(MoveRig rig)
    {
        var connection = await rig.Network.ConnectAsync(new IPEndPoint(IPAddress.Parse(rig.Old.Address), MemoryStore.ImapPort), Stop);
        var imap = new ImapClient(new(connection, TimeProvider.System));
        var response = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Alice}\0proxy\0{MemoryStore.Password}"));
        Assert.Equal("OK", (await imap.RunAsync($"AUTHENTICATE PLAIN {response}", Stop)).Status);
        return imap;
    }

    private static async Task<int> CountInHoldAsync(Kind from, Kind to, int folders)
    {
        await using var rig = await StartAsync(from, to);
        for (var number = 0; number < folders; number++)
        {
            rig.Old.Deliver(Alice, $"m{number}", $"f{number}");
        }

        var (before, after) = (0, 0);
        rig.AtStep("confirming", () => before = rig.Network.RoundTrips);
        rig.AtStep("finishing", () => after = rig.Network.RoundTrips);
        await rig.DoAsync(Move);

        Assert.Equal($"m{folders - 1}", rig.New.Bodies(Alice, $"f{folders - 1}"));
        Assert.InRange(after - before, 1, 1000);
        return after - before;
    }
}
