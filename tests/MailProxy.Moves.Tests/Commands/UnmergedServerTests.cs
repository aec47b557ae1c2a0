using MailProxy.Moves.OldCopies;
using MailProxy.Operations;
using MailProxy.Operations.Locating;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using MailProxy.Operations.Stores;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

/// <summary>The store "old" has had a failover, and its server mail-1 has not come back.</summary>
public sealed class UnmergedServerTests
{
    private const string Command = "mailproxy servers lost old mail-1";

    private static readonly ServerLostRequest Lost = new() { Store = "old", Server = "mail-1" };

    public static TheoryData<Kind> Kinds => [Kind.Reference, Kind.Maildir];

    [Theory, MemberData(nameof(Kinds))]
    public async Task Nothing_may_be_deleted_until_the_server_is_declared_lost(Kind kind)
    {
        await using var rig = await FailOverAsync(kind);
        Assert.Contains(Command, await RefusalAsync(rig));
        await Assert.ThrowsAsync<OperationException>(() => rig.AskAsync(Lost with { Server = "mail-9" }));

        await rig.AskAsync(Lost);

        Assert.Null(await RefusalAsync(rig));
    }

    [Theory]
    [InlineData(""" "behind":true,"served":false """, false)]
    [InlineData(""" "served":true """, false)]
    [InlineData(""" "behind":true """, true)]
    public async Task A_standby_counts_only_while_it_is_behind_and_may_have_served(string fields, bool counts)
    {
        await using var rig = await StartAsync(Kind.Maildir, Kind.Maildir);
        await AddStandbyAsync(rig, fields);

        Assert.Equal(counts, await RefusalAsync(rig) is not null);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Each_verdict_names_the_server(Kind kind)
    {
        await using var rig = await FailOverAsync(kind);
        var drain = new DrainStoreRequest { Store = "old" };

        Assert.Matches($"(?s): unknown.*{Command}", await rig.FailAsync(new LocateRequest { User = Alice }));
        Assert.Contains(Command, await rig.FailAsync(new LocateRequest { All = true }));
        Assert.Contains(Command, await rig.DoAsync(Move with { DryRun = true }));
        Assert.Contains(Command, await rig.DoAsync(drain with { DryRun = true }));
        await rig.FailAsync(drain);
        var repeated = await rig.FailAsync(drain);
        Assert.Contains(Command, repeated);
        Assert.DoesNotContain("Set it offline, and keep it until", repeated);

        await rig.AskAsync(Lost);

        Assert.Contains("Set it offline, and keep it until", await rig.DoAsync(drain));
        await rig.DoAsync(new LocateRequest { All = true });
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Nobody_is_erased_at_the_store(Kind kind)
    {
        await using var rig = await FailOverAsync(kind);
        await rig.PutAsync($"locks/{Alice}", "closed");

        Assert.Contains(Command, await rig.FailAsync(new EraseUserRequest { User = Alice, Confirm = Alice }));

        Assert.Equal("a b", rig.Old.Bodies(Alice));
    }

    [Fact]
    public async Task A_declaration_does_not_cover_a_later_promotion()
    {
        await using var rig = await FailOverAsync(Kind.Reference);
        await rig.AskAsync(Lost);

        await PromoteAsync(rig, term: 5);

        Assert.Contains(Command, await RefusalAsync(rig));
    }

    private static async Task<MoveRig> FailOverAsync(Kind kind)
    {
        var rig = await StartAsync(kind, kind);
        await (kind == Kind.Reference ? PromoteAsync(rig, term: 2) : AddStandbyAsync(rig, """ "behind":true,"served":true """));
        return rig;
    }

    private static Task PromoteAsync(MoveRig rig, int term) =>
        rig.PutAsync("pairs/old", $$$"""{"term":{{{term}}},"unmerged":{"name":"mail-1:7024/0a1b2c3d","term":{{{term}}}}}""");

    private static async Task AddStandbyAsync(MoveRig rig, string fields)
    {
        rig.Old.Meta["spread"] = "standby";
        await rig.RegisterAsync(rig.Old);
        await using var context = rig.Open();
        await context.StartAsync(Stop);
        var serving = $$"""{"name":"{{context.NodeOf("old")!.Servers[0].Server}}","state":"up","places":"0-4095"}""";
        await rig.PutAsync("places/old", $$"""{"epoch":3,"spread":"standby","nodes":[{{serving}},{"name":"mail-1","state":"gone",{{fields}}}]}""");
    }

    private static async Task<string?> RefusalAsync(MoveRig rig)
    {
        await using var context = rig.Open();
        await context.StartAsync(Stop);
        var thrown = await Record.ExceptionAsync(() => UnmergedServers.RequireNoneAsync(context, "old", Stop));
        return thrown is null ? null : Assert.IsType<MoveException>(thrown).Message;
    }
}
