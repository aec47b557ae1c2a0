using MailProxy.Routing.Consul;
using MailProxy.Routing.Failover.Coordination;
using MailProxy.Routing.Failover.Places;
using MailProxy.Routing.Rules;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Failover.Coordination;

/// <summary>The clock stands still, and the test takes each proxy's turns.</summary>
public sealed class RegularCatchUpTests : IAsyncLifetime
{
    private const string Store = ServerCluster.Store;

    private static readonly ConsulKeys Keys = new("mailproxy");
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch);
    private readonly List<(PlaceBook Book, RegularCatchUp CatchUp)> _proxies = [];
    private ServerCluster _cluster = null!;
    private Func<CancellationToken, Task<string?>> _program = _ => Task.FromResult<string?>(null);
    private bool _greets = true;
    private int _runs;
    private long _epoch;

    private static CancellationToken None => CancellationToken.None;

    private PlaceTable Table => _proxies[0].Book.Tables[Store].Table;

    public async ValueTask InitializeAsync()
    {
        (_cluster, var service) = await ServerCluster.StartWithStandbyAsync();
        await service.DisposeAsync();
        var (consul, log) = (_cluster.Cluster.Consul, _cluster.Cluster.Log);
        foreach (var node in new[] { "proxy-1", "proxy-2" })
        {
            await new PlaceMember(consul, Keys, node, _time, log).JoinAsync(None);
            var router = new Router("mailproxy", () => TimeSpan.Zero, () => [], log);
            router.Publish(_ => service.View, RouteChange.Nobody);
            var book = new PlaceBook(Keys, router, _time, log);
            var catchUp = new RegularCatchUp(consul, Keys, book, router, node, Timeout, RunAsync, (_, _, _) => Task.FromResult(_greets), _time, log);
            book.CopiesForOlderTable = catchUp.CopiesForOlderTable;
            book.Allow(null);
            _proxies.Add((book, catchUp));
        }

        await WatchAsync();
        _epoch = Table.Epoch;
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory, InlineData(1, 20), InlineData(30, 270)]
    public async Task The_proxies_together_run_it_for_a_tenth_of_the_time_and_change_no_table(int took, int pause)
    {
        _program = _ =>
        {
            _time.Advance(TimeSpan.FromSeconds(took));
            return Task.FromResult<string?>(null);
        };

        await TurnsAsync(after: 0);
        await TurnsAsync(after: pause - 1);
        Assert.Equal(1, _runs);

        await TurnsAsync(after: 1);
        Assert.Equal((2, _epoch), (_runs, Table.Epoch));
        Assert.Contains("CatchUp last succeeded at 1970-01-01", await WhyAsync(), StringComparison.Ordinal);
    }

    /// <summary>A run succeeds (s), fails (f), fails while the serving server is dead (d), or just after it was silent (w).</summary>
    [Theory]
    [InlineData("sf", false)]
    [InlineData("sff", true)]
    [InlineData("sfsf", false)]
    [InlineData("sfdf", false)]
    [InlineData("sddd", false)]
    [InlineData("sfwf", false)]
    [InlineData("sdff", true)]
    public async Task Only_two_failures_in_a_row_beside_a_working_server_make_the_standby_behind(string runs, bool isBehind)
    {
        foreach (var run in runs)
        {
            _program = _ => Task.FromResult(run == 's' ? null : "exit code 1: Read-only file system");
            _greets = run != 'd';
            _proxies[0].Book.WasSilent = (_, _) => run == 'w';
            await TurnsAsync(after: 20);
        }

        Assert.Equal((runs.Length, isBehind), (_runs, Table.Servers[1].IsBehind));
        Assert.Matches("last succeeded at .*Read-only file system", await WhyAsync());
        Assert.Equal(isBehind, (await WarningAsync())?.Contains("Read-only file system", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task The_error_is_also_shown_for_a_server_that_is_behind_for_another_reason()
    {
        var table = StandbyMachine.MarkBehind(Table, "mail-2", "proxy-1");
        await _cluster.Cluster.Consul.Kv.PutAsync(ServerCluster.Table, PlaceTableFormat.Write(table), None);
        var programs = new StandbyPrograms(new ServerOptions { CatchUp = "/bin/false" }, _time, _cluster.Cluster.Log)
        {
            CatchUpEnded = _proxies[0].CatchUp.NoteAsync,
        };

        programs.Start(Store, new(StandbyProgram.CatchUp, "mail-2", "mail-1", table.Epoch), () => { }, None);

        await Eventually.TrueAsync(async () => (await WhyAsync()).Contains("has not succeeded yet, and has failed: exit code 1", StringComparison.Ordinal));
        Assert.Contains("exit code 1", await WarningAsync(), StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_report_about_the_serving_server_excuses_the_failures_if_its_proxy_runs(bool isRunning)
    {
        await using var other = new RoutingService(_cluster.Cluster.Options, _cluster.Cluster.Log, TimeProvider.System);
        other.TakePart(new MoveParticipation("proxy-3", "1"), new Membership.ScriptedPresence());
        other.Start();
        await other.ReadyAsync(None);
        await _cluster.Cluster.PutAsync(Keys.Silence(Store, "mail-1", isRunning ? "proxy-3" : "proxy-4"), """{"why":"no answer"}""");
        _program = _ => Task.FromResult<string?>("exit code 1");

        await TurnsAsync(after: 0);
        await TurnsAsync(after: 20);

        Assert.Equal((2, !isRunning), (_runs, Table.Servers[1].IsBehind));
    }

    [Fact]
    public async Task A_switch_ends_the_run_and_is_confirmed_only_afterwards()
    {
        var (cancelled, ended) = (new TaskCompletionSource(), new TaskCompletionSource<string?>());
        _program = stop =>
        {
            stop.Register(cancelled.SetResult);
            return ended.Task;
        };
        var (book, catchUp) = _proxies[0];
        var turn = catchUp.TurnAsync(Store, None);
        await Eventually.TrueAsync(() => Volatile.Read(ref _runs) == 1);
        await _proxies[1].CatchUp.TurnAsync(Store, None);
        await _proxies[1].CatchUp.TurnAsync(Store, None);
        Assert.True(book.IsSettled(Store, Table));

        await _cluster.Admin.Servers.OrderSwitchAsync(Store, "mail-2", SwitchOrder.Planned, None);
        await WatchAsync();
        await cancelled.Task;
        Assert.False(book.IsSettled(Store, Table));

        ended.SetCanceled(None);
        await turn;
        Assert.True(book.IsSettled(Store, Table));
        await TurnsAsync(after: 600);
        Assert.Equal(1, _runs);
    }

    [Fact]
    public async Task Another_proxy_takes_over_from_one_that_has_died_in_a_run()
    {
        await _cluster.Cluster.Consul.Kv.PutAsync(Keys.CatchUp(Store, "mail-2"), new CatchUpRecord().Begin("proxy-9", _epoch, default, Timeout).Write(), None);

        await TurnsAsync(after: 0);
        await TurnsAsync(after: 139);
        Assert.Equal(0, _runs);

        await TurnsAsync(after: 1);
        Assert.Equal(1, _runs);
    }

    [Fact]
    public async Task It_runs_neither_in_doubt_nor_where_no_change_would_wait_for_it()
    {
        _proxies[0].Book.AwaitAgreement([new(Store, "a peer may know a newer table")]);
        await _cluster.Cluster.PutAsync(Keys.Known + "proxy-2", """{"servesNobody":true}""");

        await TurnsAsync(after: 0);

        Assert.Equal(0, _runs);
    }

    private Task<string?> RunAsync(string store, StandbyCall call, CancellationToken stop)
    {
        Assert.Equal((Store, "mail-2", "mail-1"), (store, call.Server, call.Serving));
        var running = _program(stop);
        Interlocked.Increment(ref _runs);
        return running;
    }

    private async Task<string> WhyAsync() => (await _cluster.Admin.Servers.ListAsync(None))[0].Servers[1].Why;

    private async Task<string?> WarningAsync()
    {
        await WatchAsync();
        var store = _cluster.Cluster.Router.Stores.Single(store => store.Id == Store);
        return StandbyState.Of(store, Table, server => _proxies[0].Book.RunsOf(Store, server), _time.GetUtcNow()).Unprotected;
    }

    private async Task WatchAsync()
    {
        var answer = await _cluster.Cluster.Consul.Kv.ListAsync(Keys.Places, default, None);
        _proxies.ForEach(proxy => proxy.Book.Take(answer.Value, answer.Index));
    }

    private async Task TurnsAsync(int after)
    {
        _time.Advance(TimeSpan.FromSeconds(after));
        foreach (var (_, catchUp) in _proxies)
        {
            await WatchAsync();
            await catchUp.TurnAsync(Store, None);
        }
    }
}
