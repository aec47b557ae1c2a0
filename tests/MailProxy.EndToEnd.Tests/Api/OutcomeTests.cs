using MailProxy.Moves.Jobs;
using MailProxy.Operations;
using MailProxy.Operations.Audit;
using MailProxy.Operations.Jobs;
using MailProxy.Operations.Locks;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>What the audit and the console say of a change that has ended.</summary>
public sealed class OutcomeTests
{
    [Fact]
    public void What_has_happened_is_not_called_failed()
    {
        var unknown = new LockAnswer("nobody@example.org", IsLocked: true, IsChanged: true, ["proxy-1"], []) { IsUnknown = true };

        Assert.StartsWith("done with a warning: ", AuditResult.Of(unknown, null, isInterrupted: false), StringComparison.Ordinal);
        Assert.StartsWith("stopped", AuditResult.Of(new Ended(IsDone: false) { IsStopped = true }, null, isInterrupted: false), StringComparison.Ordinal);
        Assert.StartsWith("failed", AuditResult.Of(new Ended(IsDone: false), null, isInterrupted: false), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stopped_drain_can_be_resumed_only_until_a_later_one_has_begun()
    {
        static JobListing Drain(int minute, string store, string state) => new(
            new($"job-{minute}", "stores drain", new Dictionary<string, string> { ["store"] = store }, "ann", DateTimeOffset.UnixEpoch.AddMinutes(minute), state,
                "proxy-1", DateTimeOffset.UnixEpoch, ""),
            IsDriven: false, Index: 1);

        var jobs = JobOperations.AnswerOf([Drain(1, "store-1", JobStates.Stopped), Drain(2, "store-2", JobStates.Stopped), Drain(3, "store-1", JobStates.Done)]);

        Assert.Equal(["job-2"], jobs.Jobs.Where(job => job.Rest is not null).Select(job => job.Id));
    }
}
