using System.Text.Json;
using MailProxy.Operations.Admin.SingleProxy;
using MailProxy.Operations.Audit;
using MailProxy.Operations.Cluster;
using MailProxy.Operations.Mail;
using MailProxy.Proxy.History;
using MailProxy.Routing.Consul.Membership;

namespace MailProxy.Operations.Tests;

public sealed class GapAnswerTests
{
    private static readonly DateTimeOffset Then = DateTimeOffset.UnixEpoch;

    [Fact]
    public void Each_cause_has_its_own_sentence_and_makes_the_answer_incomplete()
    {
        NodeGap[] gaps = [.. Enum.GetValues<GapCause>().Select(cause => new NodeGap("proxy-1", cause, Then, null, 3, "a\nb"))];
        foreach (var answer in new Answer[] { new MailAnswer([], false, [], []) { Gaps = gaps }, new AuditAnswer([], []) { Gaps = gaps } })
        {
            var warnings = answer.Warnings(isChange: false).Distinct().ToList();
            Assert.Equal((1, gaps.Length), (answer.ExitCode, warnings.Count));
            Assert.All(warnings, warning => Assert.Matches("^The .* of proxy-1 has a gap from 1970-01-01 00:00:00Z until now: .*for this time", warning));
        }

        Assert.Contains("incomplete", new MailAnswer([], false, [], []) { Gaps = gaps }.ToText(), StringComparison.Ordinal);
    }

    // The answers without takesMail and gaps are those of version 1.2.0.
    [Theory]
    [InlineData("""{"found":null,"takesMail":true}""", false, "NotKept")]
    [InlineData("""{"found":null,"takesMail":false}""", false, "")]
    [InlineData("""{"found":null}""", false, "NotKept")]
    [InlineData("""{"found":null}""", true, "")]
    [InlineData("""{"found":{"records":[],"knownSince":null,"hasMore":false,"leftOut":0}}""", false, "")]
    [InlineData("""{"found":{"records":[],"hasMore":false,"gaps":[{"cause":"dropped"}]}}""", false, "Dropped")]
    public void A_node_without_a_history_is_a_gap_if_mail_passes_it(string json, bool servesNobody, string causes)
    {
        var proxy = new ProxyListing("proxy-1", null, null, 0, null) { ServesNobody = servesNobody };
        var gaps = MailOperations.GapsOf(new(proxy, JsonSerializer.Deserialize<NodeMail>(json, OperationJson.Line), null));
        Assert.Equal(causes, string.Join(' ', gaps.Select(gap => gap.Cause)));
    }

    [Fact]
    public void A_stopped_proxy_is_named_unless_it_stopped_before_the_searched_time()
    {
        StoppedProxy[] stopped = [new("early", Then, false), new("late", Then.AddHours(2), false)];
        Assert.Equal(["early", "late"], stopped.RunningAfter(null).Select(proxy => proxy.Node));
        Assert.Equal(["late"], stopped.RunningAfter(Then.AddHours(1)).Select(proxy => proxy.Node));
    }
}
