using MailProxy.Directory;
using MailProxy.Routing.Health;

namespace MailProxy.Operations.Tests;

public sealed class NodeProbesTests
{
    private static readonly Task<ProbeProblem?> Refused = Task.FromResult<ProbeProblem?>(new("connection refused"));

    [Fact]
    public async Task Nothing_is_probed_unasked_or_twice_in_ten_seconds()
    {
        await using var proxy = new WatchedProxy();
        proxy.Pass(60);
        Assert.Equal(("", 0), (proxy.Kinds(), proxy.Probed.Count));

        await proxy.Probes.RefreshAsync();
        proxy.Pass(9);
        await proxy.Probes.RefreshAsync();
        Assert.Single(proxy.Probed);

        // The results are still fresh, so the caller does not wait for the round that it begins.
        proxy.Pass(1);
        Assert.True(proxy.Probes.RefreshAsync().IsCompleted);
        await Eventually.TrueAsync(() => proxy.Probed.Count == 2);
    }

    [Fact]
    public async Task A_fault_keeps_its_beginning_and_is_forgotten_three_minutes_after_its_last_probe()
    {
        await using var proxy = new WatchedProxy { Answers = { ["store-1"] = Refused } };
        await proxy.Probes.RefreshAsync();
        proxy.Pass(15);
        await proxy.Probes.RefreshAsync();
        proxy.Pass(179);
        Assert.Equal(new("connection refused", proxy.Time.Start), Assert.Single(proxy.Probes.Results.Stores).Value);
        proxy.Pass(1);
        Assert.Empty(proxy.Probes.Results.Stores);
    }

    [Fact]
    public async Task Many_stores_take_turns_and_one_that_failed_is_in_each_round()
    {
        await using var proxy = new WatchedProxy(stores: 63) { Answers = { ["store-9"] = Refused } };
        await proxy.Probes.RefreshAsync();
        Assert.Equal(32, proxy.Probed.Count);

        proxy.Answers.Clear();
        proxy.Pass(15);
        await proxy.Probes.RefreshAsync();
        Assert.Equal((63, 2), (proxy.Probed.Distinct().Count(), proxy.Probed.Count(store => store == "store-9")));
        Assert.Empty(proxy.Probes.Results.Stores);
    }

    [Fact]
    public async Task A_proxy_answers_while_servers_hang_and_names_them_when_asked_again()
    {
        await using var proxy = new WatchedProxy();
        proxy.Answers["store-1"] = new TaskCompletionSource<ProbeProblem?>().Task;
        var directory = new TaskCompletionSource<AuthenticationResult>();
        proxy.Users.Answer = directory.Task;
        await using var watch = new NodeWatch(proxy.Node);

        var first = watch.LookAsync(Admin.SingleProxy.ProxyRequests.Problems.NodeWait, CancellationToken.None);
        await Eventually.TrueAsync(() => !proxy.Probed.IsEmpty);
        proxy.Pass(3.5);
        Assert.True(await first is { IsLooking: true, Findings: [] });

        var second = watch.LookAsync(Admin.SingleProxy.ProxyRequests.Problems.NodeWait, CancellationToken.None);
        proxy.Pass(1.5);
        directory.SetResult(new(AuthenticationOutcome.TemporarilyUnavailable, Detail: "its own timeout"));
        Assert.Equal(
            [("store_down", "imap at memory:store-1:143: no greeting within 5 s"), ("directory_down", "its own timeout")],
            (await second).Findings.Select(finding => (finding.Kind, finding.Detail)));
    }

    [Fact]
    public async Task A_running_watch_samples_traffic_and_notes_problems_but_probes_nothing()
    {
        await using var proxy = new WatchedProxy { Dropped = 1 };
        await using var watch = new NodeWatch(proxy.Node);
        watch.Start();
        await Eventually.TrueAsync(() => watch.Samples.Read(withDay: false).Samples.Count >= 2, between: () => proxy.Pass(1));

        Assert.Empty(proxy.Probed);
        Assert.All(watch.Samples.Read(withDay: false).Samples, sample => Assert.Equal(0, sample.Time.Second % 10));
        var finding = Assert.Single((await watch.LookAsync(Admin.SingleProxy.ProxyRequests.Problems.NodeWait, CancellationToken.None)).Findings);
        Assert.True(finding.Since < proxy.Time.GetUtcNow());
    }
}
