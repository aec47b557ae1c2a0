using MailProxy.Moves.Jobs;
using MailProxy.Operations;
using MailProxy.Operations.Jobs;
using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using MailProxy.Operations.Users;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

/// <summary>Jobs and their leases on a fake clock, and how often they load the routes.</summary>
public sealed class JobTests
{
    // Consul ends a session after twice its TTL of 15 s.
    private static readonly TimeSpan LeaseEnd = TimeSpan.FromSeconds(31);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_that_stalls_loses_its_job_and_learns_of_it()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var stalled = new FakeTimeProvider();
        using var ledger = new JobLedger(rig.Consul, stalled);
        await using var handle = await ledger.BeginAsync(JobOf(rig, Move), Stop);

        rig.Clock.Advance(TimeSpan.FromSeconds(14));
        Assert.Null(await TakeUpAsync(rig));

        rig.Clock.Advance(LeaseEnd);
        Assert.True(Assert.Single(await ledger.ListAsync(Stop)).IsInterrupted);
        Assert.False(await handle.WriteAsync(handle.Job, Stop));
        Assert.False(handle.Lost.IsCancellationRequested);

        await Eventually.TrueAsync(() => handle.Lost.IsCancellationRequested, between: () => stalled.Advance(TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task A_node_finishes_the_job_of_a_dead_one_without_loading_the_routes()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await DieAsync(rig, Move, Alice);
        await rig.StartNodeAsync();
        rig.ConsulLine.TakeLoads();

        var job = await TakeUpAsync(rig);

        Assert.Equal((JobStates.Done, "node-2"), (job?.State, job?.Node));
        Assert.Equal(("new", "a b"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
        Assert.Equal((0, 0), rig.ConsulLine.TakeLoads());
    }

    [Fact]
    public async Task A_job_that_nobody_has_run_for_an_hour_frees_its_user_and_waits_for_the_operator()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await DieAsync(rig, Move, Alice);
        rig.Clock.Advance(TimeSpan.FromHours(1));

        var job = await TakeUpAsync(rig);

        Assert.Equal((JobStates.NeedsOperator, "old"), (job?.State, await rig.WhereAsync()));
        Assert.True(rig.Old.Admit(Alice));
    }

    [Fact]
    public async Task A_move_that_a_store_contradicts_is_neither_continued_nor_undone()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var empty = rig.New.Snapshot();
        var job = await DieAsync(rig, Move, Alice);
        rig.New.PutBack(empty);
        rig.New.Deliver(Alice, "x");

        Assert.Contains("new has other mail of the user", (await TakeUpAsync(rig))?.Last);
        Assert.Contains("is half done", await JobRecovery.SettleAsync(job, rig.Call(TextWriter.Null)));

        Assert.Equal(("old Fencing", "x"), (await rig.WhereAsync(), rig.New.Bodies(Alice)));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Stopping_a_job_loads_the_routes_at_most_once_for_all_its_moves(bool isInNode, int expected)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        string[] users = [Alice, "bob@example.org", "carol@example.org"];
        var job = await DieAsync(rig, new DrainStoreRequest { Store = "old" }, users);
        if (isInNode)
        {
            await rig.StartNodeAsync();
        }

        rig.Clock.Skips = TimeSpan.FromMilliseconds(500);
        rig.ConsulLine.TakeLoads();

        await rig.DoAsync(new StopJobRequest { Job = job.Id });

        Assert.Equal(["old", "old", "old"], await Task.WhenAll(users.Select(rig.WhereAsync)));
        Assert.Equal((expected, expected), rig.ConsulLine.TakeLoads());
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 0)]
    public async Task Each_command_loads_the_routes_once_in_a_terminal_and_never_in_a_node(bool isInNode, int expected)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        if (isInNode)
        {
            await rig.StartNodeAsync();
        }

        rig.ConsulLine.TakeLoads();

        await rig.DoAsync(Move);
        await rig.DoAsync(Move with { Store = "old" });
        await rig.DoAsync(new HoldUserRequest { User = Alice });

        Assert.Equal((expected, expected), rig.ConsulLine.TakeLoads());
    }

    [Theory]
    [InlineData(Kind.Reference)]
    [InlineData(Kind.Mdbox)]
    public async Task A_purge_is_taken_up_and_its_record_names_what_was_set_aside(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        await rig.DoAsync(Move);
        rig.New.Expunge(Alice, 1);
        await DieAsync(rig, new PurgeStoreRequest { Store = "old", OlderThan = "0d" });

        var job = await TakeUpAsync(rig);

        Assert.Equal((JobStates.Done, ""), (job?.State, rig.Old.Bodies(Alice)));
        var file = Assert.Single(job!.SetAsideFiles!);
        Assert.Contains($"{file.Machine}:{file.Path}", await rig.DoAsync(new FollowJobRequest { Job = job.Id }));
    }

    [Fact]
    public async Task A_purge_that_nobody_has_run_for_an_hour_waits_for_the_operator()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        await rig.DoAsync(Move);
        await DieAsync(rig, new PurgeUserRequest { User = Alice });
        rig.Clock.Advance(TimeSpan.FromHours(1));

        Assert.Equal((JobStates.NeedsOperator, "a b"), ((await TakeUpAsync(rig))?.State, rig.Old.Bodies(Alice)));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task The_record_of_a_move_names_what_was_set_aside(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.AtStep("confirming", () => rig.Old.Expunge(Alice, 1));
        using var ledger = new JobLedger(rig.Consul, rig.Clock);
        await using var output = new StringWriter();

        await JobRunner.BeginAsync(OperationTable.For(Move), Move, rig.Call(output), rig.Clock, Stop).WaitAsync(Patience, Stop);

        var file = Assert.Single(Assert.Single(await ledger.ListAsync(Stop)).Job.SetAsideFiles ?? []);
        Assert.Contains($"{file.Machine}:{file.Path}", output.ToString());
    }

    private static JobRecord JobOf(MoveRig rig, Request request)
    {
        var operation = OperationTable.For(request);
        var now = rig.Clock.GetUtcNow();
        return new("job1", operation.Command, operation.TextsOf(request), "operator", now, JobStates.Running, "node-1", now, "");
    }

    // The node has a clock of its own, which stands still, so it never renews its lease. Its users are on hold.
    private static async Task<JobRecord> DieAsync(MoveRig rig, Request request, params string[] users)
    {
        using var ledger = new JobLedger(rig.Consul, new FakeTimeProvider());
        await using var handle = await ledger.BeginAsync(JobOf(rig, request), Stop);
        rig.Operator = handle.Job.Driver();
        foreach (var user in users)
        {
            await rig.InterruptAsync(Move with { User = user }, "old PUT fence");
        }

        rig.Clock.Advance(LeaseEnd);
        Assert.True(Assert.Single(await ledger.ListAsync(Stop)).IsInterrupted);
        return handle.Job;
    }

    private static async Task<JobRecord?> TakeUpAsync(MoveRig rig)
    {
        using var ledger = new JobLedger(rig.Consul, rig.Clock);
        var listing = Assert.Single(await ledger.ListAsync(Stop));
        return await JobRecovery.TakeUpAsync(ledger, listing, rig.Call(TextWriter.Null), () => { }, rig.Clock).WaitAsync(Patience, Stop);
    }
}
