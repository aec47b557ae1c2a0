using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

public sealed class StaleRecordTests
{
    private static readonly MoveUserRequest Resume = new() { User = Alice, Resume = true };
    private static readonly MoveUserRequest Abort = new() { User = Alice, Abort = true };
    private static readonly MoveUserRequest Discard = Move with { Discard = true };

    [Theory]
    [InlineData("copying")]
    [InlineData("confirming")]
    [InlineData("freezing")]
    [InlineData("fencing")]
    [InlineData("activating")]
    [InlineData("finishing")]
    public async Task A_move_that_is_revived_after_the_move_back_can_only_be_discarded(string step)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var saved = await MoveAndSaveAsync(rig, step);
        await rig.DoAsync(Move with { Store = "old", Purge = true });
        rig.Old.Deliver(Alice, "c");
        await rig.ImportAsync(saved);
        rig.Network.Requests.Clear();

        Assert.Contains("old has a live mailbox of the user; new refers the user to old", await rig.FailAsync(Resume));
        Assert.Contains("STORE --discard", await rig.FailAsync(Abort));
        Assert.Contains("STORE --discard", await rig.FailAsync(new DrainStoreRequest { Store = "old" }));
        Assert.Contains("Name a store that has", await rig.FailAsync(Discard));
        await rig.DoAsync(Discard with { Store = "old" });

        Assert.All(rig.Network.Requests, request => Assert.Contains(" GET ", request));
        Assert.Empty(await rig.ExportAsync("moves"));
        await rig.DoAsync(Move);
        Assert.Equal("a b c", rig.New.Bodies(Alice));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_revived_move_does_not_send_its_user_back_to_the_purged_store(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.ImportAsync(await MoveAndSaveAsync(rig, "confirming"));

        Assert.Contains("is recorded at step confirming, but ", await rig.FailAsync(Abort));
        await rig.FailAsync(Discard with { Store = "old" });
        if (from == Kind.Reference && to == Kind.Reference)
        {
            rig.Network.Requests.Clear();
            Assert.Contains("only the route changes", await rig.DoAsync(Resume));
            Assert.All(rig.Network.Requests, request => Assert.Contains(" GET ", request));
        }
        else
        {
            await rig.FailAsync(Resume);
            await rig.DoAsync(Discard);
        }

        Assert.Equal(("new", "a b"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
    }

    // A proxy's token can write the records of moves, but no pin.
    [Theory]
    [InlineData("finishing", "new", "mail-1", null, false), InlineData("activating", "new", "mail-1", null, false)]
    [InlineData("finishing", "old", null, "true", false), InlineData("activating", "old", null, "true", false)]
    [InlineData("finishing", "old", null, "true", true), InlineData("confirming", "new", "mail-1", null, true)]
    public async Task A_forged_record_changes_no_route(string step, string from, string? server, string? via, bool isMoving)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await StopAtAsync(rig, "confirming");
        var (key, text) = Assert.Single(await rig.ExportAsync("moves"), entry => entry.Value.Contains("\"step\"", StringComparison.Ordinal));
        if (!isMoving)
        {
            await rig.DoAsync(Abort);
        }

        var record = System.Text.Json.Nodes.JsonNode.Parse(text)!;
        (record["step"], record["from"], record["server"], record["via"]) = (step, from, server, via);
        await rig.PutAsync(key, record.ToJsonString());
        var pins = await rig.ExportAsync("users");

        Assert.Contains($"is recorded at step {step}, but ", await rig.FailAsync(Resume with { Via = via }));

        Assert.Equal(pins, await rig.ExportAsync("users"));
    }

    [Fact]
    public async Task A_forged_record_cannot_skip_the_hold()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await StopAtAsync(rig, "copying");
        var (key, text) = Assert.Single(await rig.ExportAsync("moves"));
        var record = System.Text.Json.Nodes.JsonNode.Parse(text)!;
        (record["step"], record["via"]) = ("activating", "true");
        await rig.PutAsync(key, record.ToJsonString());

        Assert.Contains("but the user is not on hold", await rig.FailAsync(Resume with { Via = "true" }));
    }

    [Fact]
    public async Task After_the_new_store_has_lost_its_disk_the_named_commands_bring_the_mail_back()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var empty = rig.New.Snapshot();
        await rig.InterruptAsync(Move with { Purge = true }, "new POST activate", "old ");
        rig.New.PutBack(empty);

        Assert.Contains("new does not know this move", await rig.FailAsync(Resume));
        await rig.FailAsync(Discard with { Store = "old" });
        await rig.DoAsync(Discard);
        await rig.DoAsync(new MergeUserRequest { User = Alice, From = "old", All = true });

        Assert.Equal("a b", rig.New.Bodies(Alice));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_current_record_is_kept_and_its_hold_ends_although_the_new_store_is_down(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        foreach (var request in new[] { Abort, Resume })
        {
            rig.New.IsDown = false;
            await StopAtAsync(rig, "confirming");
            Assert.Contains("No store contradicts", await rig.FailAsync(Discard));
            rig.New.IsDown = true;

            var (exit, _) = await rig.RunAsync(request, Stop);

            Assert.Equal((request.Abort ? 0 : 1, "old"), (exit, await rig.WhereAsync()));
        }
    }

    [Theory]
    [InlineData(Kind.Reference)]
    [InlineData(Kind.Mdbox)]
    public async Task A_complete_copy_is_activated_although_the_old_store_is_down(Kind to)
    {
        await using var rig = await StartAsync(Kind.Reference, to);
        await StopAtAsync(rig, "activating");
        rig.Old.IsDown = true;

        await rig.DoAsync(Resume);

        Assert.Equal(("new", "a b"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
    }

    [Fact]
    public async Task A_move_whose_pin_was_set_to_the_new_store_deletes_nothing_there()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.AtStep("freezing", () =>
        {
            rig.Old.Expunge(Alice, 1);
            Now(() => rig.PutAsync($"users/{Alice}", "new"));
        });

        Assert.Contains("was changed during the move", await rig.FailAsync(Move));

        Assert.StartsWith("a b", rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task A_drain_moves_nobody_to_a_store_that_was_set_offline_meanwhile()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.Old.Deliver("bob@example.org", "his");
        rig.Network.Before("new POST activate", () => Now(() => rig.PutAsync("stores/new", "offline")));

        Assert.Contains("new was set offline", await rig.FailAsync(new DrainStoreRequest { Store = "old", Parallel = 1 }));

        Assert.Equal(("new", "old"), (await rig.WhereAsync(), await rig.WhereAsync("bob@example.org")));
    }

    private static async Task StopAtAsync(MoveRig rig, string step)
    {
        using var stop = new CancellationTokenSource();
        rig.AtStep(step, stop.Cancel);
        var (_, output) = await rig.RunAsync(Move, stop.Token);
        Assert.True(stop.IsCancellationRequested, output);
    }

    private static async Task<List<KeyValuePair<string, string>>> MoveAndSaveAsync(MoveRig rig, string step)
    {
        List<KeyValuePair<string, string>> saved = [];
        rig.AtStep(step, () => Now(async () => saved = [.. await rig.ExportAsync("moves"), .. await rig.ExportAsync("users")]));
        await rig.DoAsync(Move with { Purge = true });
        return saved;
    }
}
