using MailProxy.Moves.Ledger;
using MailProxy.Routing.Consul.Client;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Moves.Tests.Steps;

public sealed class RollCallTests
{
    private const string PinKey = "mailproxy/users/" + MoveCluster.Alice;

    [Theory]
    [InlineData("its key is still there")]
    [InlineData("only its lasting key is left")]
    [InlineData("only its membership is left")]
    public async Task A_proxy_that_was_cut_off_during_the_copy_is_found_before_the_hold(string trace)
    {
        await using var moves = await MoveCluster.StartAsync();
        await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
        await (trace switch
        {
            "its key is still there" => ReportAsync(moves, "proxy-2"),
            "only its lasting key is left" => moves.Cluster.PutAsync("mailproxy/proxies/.known/proxy-2", "{}"),
            _ => moves.Cluster.PutAsync("mailproxy/members/proxy-2", "{}"),
        });
        var steps = new List<MoveStep>();
        var times = new MoveTimes { Hold = TimeSpan.FromMilliseconds(50), Report = TimeSpan.Zero };

        var result = await new MoveDriver(handle, new MoveWorld(), times, TimeProvider.System, line => steps.Add(line.Step)).RunAsync(CancellationToken.None);

        Assert.Equal((MoveOutcome.Undone, TimeSpan.Zero), (result.Outcome, result.Held));
        Assert.Contains("do not follow the routes in Consul: proxy-2.", result.Reason, StringComparison.Ordinal);
        Assert.All(steps, step => Assert.Equal(MoveStep.Copying, step));
        Assert.Null(await moves.ValueAsync(PinKey));

        // The next move of a bulk command does not even copy, until the proxy is back.
        var refusal = await Assert.ThrowsAsync<MoveException>(() => moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None));
        Assert.Contains("proxy-2", refusal.Message, StringComparison.Ordinal);
        await moves.Cluster.PutAsync(PinKey, "store-1");
        await ReportAsync(moves, "proxy-2");
        await using var next = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
    }

    [Fact]
    public async Task A_running_proxy_answers_without_a_change_of_the_route()
    {
        await using var moves = await MoveCluster.StartAsync();
        await moves.NodeAsync("proxy-1");
        await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
        var pin = await moves.ValueAsync(PinKey);

        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        IEnumerable<string> absent = [];
        await Eventually.TrueAsync(
            async () => !(absent = await handle.AbsentAsync(isLast: false, patience.Token)).Any(), between: () => Assert.Equal(["proxy-1"], absent));

        Assert.Equal(pin, await moves.ValueAsync(PinKey));
    }

    [Fact]
    public async Task Moves_share_a_write_for_four_seconds()
    {
        var time = new FakeTimeProvider();
        using var consul = new RetryingConsul(new ConsulClient(new() { Address = "127.0.0.1:1" }, null, time), "mailproxy", time);
        var call = new RollCall(consul);
        var (writes, wanted) = (0ul, new List<ulong>());
        foreach (var pause in new[] { 0, 1, 1, 1, 1, 60 })
        {
            time.Advance(TimeSpan.FromSeconds(pause));
            wanted.Add(await call.BeginAsync(() => Task.FromResult(++writes)));
        }

        Assert.Equal([1ul, 1, 1, 1, 2, 4], wanted);
    }

    // Writes the key of a proxy that has the pin as it is now.
    private static async Task ReportAsync(MoveCluster moves, string proxy)
    {
        var (consul, key) = (moves.Cluster.Consul, $"mailproxy/proxies/{proxy}");
        var session = await moves.SessionOfAsync(key) ?? await consul.Session.CreateAsync(new() { Name = proxy, Ttl = "600s" }, CancellationToken.None);
        var index = (await consul.Kv.GetAsync(PinKey, default, CancellationToken.None)).Value!.ModifyIndex;
        Assert.True(await consul.Kv.AcquireAsync(key, Encoding.UTF8.GetBytes($$"""{"applied":{{index}}}"""), session, CancellationToken.None));
    }
}
