namespace MailProxy.Operations.Tests;

public sealed class StatusSourceTests
{
    [Theory]
    [InlineData(false, "jobs: it broke")]
    [InlineData(true, "jobs: no answer came in time")]
    public async Task A_source_that_fails_is_a_warning_and_no_empty_list(bool isTimeout, string detail)
    {
        var source = new StatusSource("jobs", (_, _) => throw (isTimeout ? new OperationCanceledException() : new IOException("it broke")));
        var call = new OperationCall { Operator = "ann", Cluster = null!, Report = _ => { }, Notes = TextWriter.Null, Stop = CancellationToken.None };

        var status = ProblemList.Of([ProblemListTests.Proxy("p", [])], await source.ReadAsync(call, CancellationToken.None), DateTimeOffset.UnixEpoch);

        Assert.True(status is { State: Severity.Warning, Problems: [{ Kind: "not_checked" }] });
        Assert.Equal(detail, status.Problems[0].Detail);
    }
}
