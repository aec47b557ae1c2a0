using System.Collections.Concurrent;
using System.Diagnostics;
using MailProxy.Directory;
using MailProxy.Proxy.Accept;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>
/// The OpenTelemetry traces of logins. Other tests make traces at the same time. Each test finds its own trace by the header that the directory got.
/// </summary>
public sealed class LoginTraceTests : IDisposable
{
    private readonly ConcurrentQueue<Activity> _ended = new();
    private readonly ActivityListener _listener;

    public LoginTraceTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ProxyNode.TraceSource,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(RigTransport.Linux)]
    [InlineData(RigTransport.Portable)]
    public async Task A_login_is_one_trace_with_a_span_for_each_phase(RigTransport on)
    {
        var told = "";
        Activity? ambient = null;
        await using var rig = new ProxyRig(on)
        {
            Users = new VerdictDirectory(request =>
            {
                (told, ambient) = (request.Facts!.TraceParent!, Activity.Current);
                return new AuthenticationResult(
                    AuthenticationOutcome.Authenticated, new DirectoryUser("alice@example.org", "store-1", new Dictionary<string, string>()));
            }),
        };
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");

        // The answer to NOOP proves that the phase Greeting has ended. That phase would get a span if the clock moved during it.
        await client.SendLineAsync("n NOOP");
        await client.ExpectAsync("n OK *");
        rig.Time.Advance(TimeSpan.FromSeconds(2));
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        await store.AcceptImapLoginAsync();
        await client.ExpectAsync("a OK *");

        var login = await SeeLoginAsync(told);
        Assert.Equal(("imap login", "store-1", null), (login.DisplayName, login.GetTagItem("mailproxy.store"), login.GetTagItem("error.type")));
        Assert.Equal(TimeSpan.FromSeconds(2), login.Duration);
        var spans = _ended.Where(span => span.TraceId == login.TraceId && span != login).ToList();
        Assert.Equal(
            ["Authenticating", "Routing", "Connecting", "StoreLogin", "Answering"],
            spans.Where(span => span.ParentSpanId == login.SpanId).Select(span => span.DisplayName));
        var directory = Assert.Single(spans, span => span.DisplayName == "Directory");
        Assert.Equal(spans.Single(span => span.DisplayName == "Authenticating").SpanId, directory.ParentSpanId);
        Assert.Equal($"00-{login.TraceId}-{directory.SpanId}-01", told);
        Assert.DoesNotContain(spans.Append(login).SelectMany(span => span.Tags), tag => tag.Value?.Contains("alice", StringComparison.Ordinal) == true);
        Assert.Null(ambient);
    }

    [Fact]
    public async Task Each_attempt_has_a_trace_and_says_why_it_failed()
    {
        var (outcome, told) = (AuthenticationOutcome.WrongPassword, "");
        await using var rig = new ProxyRig(RigTransport.Memory)
        {
            Users = new VerdictDirectory(request =>
            {
                told = request.Facts!.TraceParent!;
                return new AuthenticationResult(outcome);
            }),
        };
        var client = await rig.ConnectAsync(MailProtocol.Pop3);
        await client.ExpectAsync("+OK *");
        foreach (var (next, reason, status) in new[]
        {
            (AuthenticationOutcome.WrongPassword, "bad_credentials", ActivityStatusCode.Unset),
            (AuthenticationOutcome.TemporarilyUnavailable, "directory_unavailable", ActivityStatusCode.Error),
        })
        {
            outcome = next;
            await client.SendLineAsync("USER alice@example.org");
            await client.ExpectAsync("+OK*");
            await client.SendLineAsync("PASS secret");
            await client.ExpectAsync("-ERR *");
            var login = await SeeLoginAsync(told);
            Assert.Equal((reason, status), (login.GetTagItem("error.type"), login.Status));
        }
    }

    // Polls, because the span ends just after the client has its answer.
    private async Task<Activity> SeeLoginAsync(string told)
    {
        Activity? login = null;
        await Eventually.TrueAsync(() => (login = _ended.FirstOrDefault(IsWanted)) is not null);
        return login!;

        bool IsWanted(Activity span) => span.ParentSpanId == default && told.Contains(span.TraceId.ToString(), StringComparison.Ordinal);
    }
}
