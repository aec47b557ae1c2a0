using System.Globalization;
using MailProxy.EndToEnd.Tests.Moves.Chaos;
using MailProxy.EndToEnd.Tests.Servers.Chaos;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Servers;

/// <summary>Tests the reader of Dovecot's logs with made-up logs.</summary>
public sealed class DovecotSpansTests
{
    private const string User = "user1@example.org";

    [Theory]
    [InlineData(10, 20, 21, 30, false)]
    [InlineData(21, 30, 10, 20, false)]
    [InlineData(10, 20, 19, 30, true)]
    [InlineData(10, 30, 15, 20, true)]
    public void A_user_with_sessions_on_two_servers_at_once_is_found(double from, double until, double otherFrom, double otherUntil, bool isWrong)
    {
        var spans = Read("mail-1", Login("imap", User, "a", from) + End("imap", User, "a", until))
            .Concat(Read("mail-2", Login("pop3", User, "b", otherFrom) + End("pop3", User, "b", otherUntil)));
        Assert.Equal(isWrong, ServingSpans.Contradictions(spans).Any());
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(15, true)]
    [InlineData(21, false)]
    public void A_delivery_within_a_session_on_another_server_is_found(double at, bool isWrong)
    {
        var spans = Read("mail-1", Login("imap", User, "a", 10) + End("imap", User, "a", 20))
            .Concat(Read("mail-2", Line(at, $"lmtp({User})<7><c:R2>: Info: msgid=<x@example.net>: saved mail to INBOX")));
        Assert.Equal(isWrong, ServingSpans.Contradictions(spans).Any());
    }

    [Fact]
    public void Sessions_of_other_users_and_on_the_same_server_may_overlap()
    {
        var first = Read("mail-1", Login("imap", User, "a", 10) + Login("imap", User, "b", 11) + End("imap", User, "a", 20) + End("imap", User, "b", 21));
        var second = Read("mail-2", Login("imap", "user2@example.org", "c", 10) + End("imap", "user2@example.org", "c", 20));
        Assert.Equal(3, first.Concat(second).Count());
        Assert.Empty(ServingSpans.Contradictions([.. first, .. second]));
    }

    [Theory]
    [InlineData(15.0, false)]
    [InlineData(17.0, true)]
    [InlineData(null, true)]
    public void A_session_without_an_end_lasts_until_its_server_was_killed(double? killed, bool isWrong)
    {
        var spans = Read("mail-1", Login("imap", User, "a", 10), killed).Concat(Read("mail-2", Login("imap", User, "b", 16) + End("imap", User, "b", 20)));
        Assert.Equal(isWrong, ServingSpans.Contradictions(spans).Any());
    }

    [Theory]
    [InlineData(15.0, 41, false)]
    [InlineData(15.0, 42, true)]
    [InlineData(9.0, 41, true)]
    [InlineData(17.0, 41, true)]
    public void A_session_that_was_closed_before_a_freeze_has_ended_without_its_line(double frozen, int connected, bool isWrong)
    {
        var first = Read("mail-1", Login("imap", User, "a", 10), killed: 23, [new(frozen, new HashSet<int> { connected })]);
        var second = Read("mail-2", Login("imap", User, "b", 16) + End("imap", User, "b", 20));
        Assert.Equal(isWrong, ServingSpans.Contradictions(first.Concat(second)).Any());
    }

    [Theory]
    [InlineData(41, "", false)]
    [InlineData(42, "", true)]
    [InlineData(41, "logged", true)]
    public void A_sample_ends_a_session_only_if_its_connection_is_gone_and_the_log_has_no_end(int connected, string end, bool isWrong)
    {
        var log = Login("imap", User, "a", 10) + (end.Length > 0 ? End("imap", User, "a", 18) : "");
        var first = DovecotSpans.Of("mail-1", [new ChaosRun(log, null)], [], [new(11, new HashSet<int> { connected })]);
        var second = Read("mail-2", Login("imap", User, "b", 16) + End("imap", User, "b", 20));
        Assert.Equal(isWrong, ServingSpans.Contradictions(first.Concat(second)).Any());
    }

    [Fact]
    public void The_end_of_a_session_may_be_logged_before_its_beginning()
    {
        var spans = Read("mail-1", End("imap", User, "a", 10) + Login("imap", User, "a", 10.002)).ToList();
        Assert.Equal(Assert.Single(spans).From, spans[0].Until);
    }

    [Fact]
    public void What_a_server_logs_after_it_was_fenced_does_not_count()
    {
        var spans = Read("mail-1", Login("imap", User, "a", 10) + Login("imap", User, "b", 19), killed: 15).ToList();
        Assert.Equal(("imap session a", 15.0), (Assert.Single(spans).What, spans[0].Until));
    }

    private static IEnumerable<ServingSpan> Read(string server, string log, double? killed = null, OpenConnections[]? freezes = null) =>
        DovecotSpans.Of(server, [new ChaosRun(log, killed)], freezes ?? [], []);

    private static string Login(string protocol, string user, string session, double at) =>
        Line(at, $"{protocol}-login: Info: Login: user=<{user}>, mpid=42, session=<{session}>");

    private static string End(string protocol, string user, string session, double at) =>
        Line(at, $"{protocol}({user})<42><{session}>: Info: Disconnected: Logged out in=32 out=819");

    // Returns a log line as Dovecot would write it. The time is given by ChaosClock.
    private static string Line(double at, string text) =>
        string.Create(CultureInfo.InvariantCulture, $"{at - ChaosClock.OfUnixTime(0):0.000000} {text}\n");
}
