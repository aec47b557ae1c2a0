using MailProxy.Moves.Jobs;

namespace MailProxy.Operations.Tests;

public sealed class ClusterFindingsTests
{
    private static readonly DateTimeOffset Now = new(2027, 3, 2, 2, 15, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 0 -600", "proxy-2")]
    [InlineData("0 600", "proxy-1")]
    [InlineData("600 600 600", "")]
    [InlineData("0 9 -9", "")]
    public void The_clock_that_differs_from_the_others_is_off(string seconds, string off)
    {
        var nodes = seconds.Split(' ').Select((offset, index) => Node(index) with { ClockOffset = TimeSpan.FromSeconds(int.Parse(offset, null)) });
        Assert.Equal(off, string.Join(' ', ClockOffsets.Find([.. nodes], TimeSpan.FromSeconds(10)).Select(finding => finding.Subject)));
    }

    [Fact]
    public void A_slow_answer_is_no_wrong_clock() => Assert.Equal(TimeSpan.Zero, ClockOffsets.Of(Now.AddSeconds(20), Now, Now.AddSeconds(40)));

    [Fact]
    public void Settings_are_compared_within_a_role_and_only_where_both_proxies_tell_them()
    {
        static NodeFindings With(int index, string role, string name, string digest) =>
            Node(index) with { Settings = new(role, new Dictionary<string, string> { [name] = digest }, null) };
        NodeFindings[] nodes = [With(0, "Mx", "Limits:Idle", "a"), With(1, "Imap", "Limits:Idle", "b"), With(2, "Mx", "Limits:Hold", "c"), Node(3)];
        Assert.Empty(SettingsComparison.Find(nodes));
        Assert.Equal("Limits:Idle (proxy-0 against proxy-4)", Assert.Single(SettingsComparison.Find([.. nodes, With(4, "Mx", "Limits:Idle", "b")])).Detail);
    }

    [Theory]
    [InlineData(1, "store-2", true)]
    [InlineData(1, "store-1", false)]
    [InlineData(73, "store-2", false)]
    public void A_failed_job_is_a_problem_until_it_is_repeated_or_old(int hours, string laterDrain, bool isProblem)
    {
        static JobListing Drain(string store, string state, DateTimeOffset time) => new(
            new JobRecord(state, "stores drain", new Dictionary<string, string> { ["store"] = store }, "ann", time.AddMinutes(-1), state, "proxy-1", time, "failed"),
            false, 1);
        var findings = JobFindings.Of([Drain("store-1", JobStates.Failed, Now.AddHours(-hours)), Drain(laterDrain, JobStates.Done, Now)], Now);
        Assert.Equal(isProblem ? ["job_failed"] : [], findings.Select(finding => finding.Kind));
    }

    private static NodeFindings Node(int index) => new($"proxy-{index}", false, 1, [], [], 0) { Settings = NodeSettings.None };
}
