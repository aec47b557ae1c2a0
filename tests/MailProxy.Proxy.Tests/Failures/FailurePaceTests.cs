using MailProxy.Proxy.Failures;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Failures;

public sealed class FailurePaceTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly RecordingLogger _log = new();
    private readonly FakeTimeProvider _time = new();
    private readonly FailurePace _pace;

    public FailurePaceTests() => _pace = new FailurePace(_log, _time);

    [Fact]
    public void A_dead_store_gets_five_lines_and_then_one_a_minute()
    {
        Assert.Equal(5, LinesOf(ProxyFailure.StoreUnreachable, "store-1", 1_000));
        _time.Advance(Minute);
        Assert.Equal(0, LinesOf(ProxyFailure.StoreUnreachable, "store-1", 300));
        _time.Advance(Minute);
        Assert.Equal(
            [
                (LogLevel.Warning, "store_unreachable happened 995 more times within a minute, the last time: number 1000"),
                (LogLevel.Warning, "store_unreachable happened 300 more times within a minute, the last time: number 300"),
            ],
            _log.Entries.Select(entry => (entry.Level, entry.Text)));

        // After a minute without failures, new failures are logged individually again.
        _time.Advance(Minute);
        Assert.Equal(2, _log.Entries.Count);
        Assert.Equal(5, LinesOf(ProxyFailure.StoreUnreachable, "store-1", 6));
    }

    [Fact]
    public void One_stores_failures_do_not_hide_other_stores_or_other_failures()
    {
        LinesOf(ProxyFailure.StoreUnreachable, "store-1", 100);
        Assert.Equal(5, LinesOf(ProxyFailure.StoreUnreachable, "store-2", 100));
        Assert.Equal(5, LinesOf(ProxyFailure.StoreRefusedLogin, "store-1", 100));
    }

    [Fact]
    public void Clients_with_tls_errors_keep_getting_lines()
    {
        for (var minute = 0; minute < 3; minute++)
        {
            Assert.Equal(20, LinesOf(ProxyFailure.ClientTlsFailed, "old", 30));
            _time.Advance(Minute);
        }

        Assert.All(_log.Entries,
            entry => Assert.Equal(
                (LogLevel.Information, "client_tls_failed happened 10 more times within a minute, the last time: number 30"), (entry.Level, entry.Text)));
        Assert.Equal(3, _log.Entries.Count);
    }

    [Fact]
    public void The_number_of_different_problems_is_limited()
    {
        var lines = Enumerable.Range(0, 5_000).Count(number => _pace.Takes(ProxyFailure.ClientTlsFailed, $"reason {number}", "x"));
        Assert.Equal(1_000 + 20, lines);
    }

    private int LinesOf(ProxyFailure failure, string about, int times) =>
        Enumerable.Range(1, times).Count(number => _pace.Takes(failure, about, $"number {number}"));
}
