using System.Threading.Channels;
using MailProxy.Directory.Failover;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Failover;

public sealed class ServerSetTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_failed_server_is_left_out_until_a_probe_succeeds()
    {
        var (first, second) = (new Server("a", _time), new Server("b", _time));
        await using var set = new ServerSet<Server>([first, second]);
        set.Watch();
        first.PutAside("refused");
        first.PutAside("reset");
        Assert.Equal([second], set.Working());
        Assert.Equal((null, "a: reset"), (set.Unreadiness, set.Notice));
        Assert.Equal("new pause", await first.NextAsync());

        _time.Advance(Second);
        Assert.Equal("restored", await first.NextAsync());
        Assert.Equal([first, second], set.Working());
        Assert.Equal([second, first], set.Working(first: 1));
        Assert.Null(set.Notice);
    }

    [Fact]
    public async Task A_failed_probe_begins_a_longer_pause_of_the_same_outage()
    {
        var server = new Server("a", _time) { Answers = false };
        await using var set = new ServerSet<Server>([server]);
        await set.StartAsync(TestContext.Current.CancellationToken);
        Assert.Equal("new pause", await server.NextAsync());
        _time.Advance(Second);
        Assert.Equal("further pause", await server.NextAsync());
        Assert.InRange(_time.GetElapsedTime(_time.GetTimestamp(), server.ResumesAt), Second, 2 * Second);
    }

    [Fact]
    public async Task If_all_servers_fail_a_request_still_has_one_to_try()
    {
        var (first, second) = (new Server("a", _time), new Server("b", _time));
        await using var set = new ServerSet<Server>([first, second]);
        first.PutAside("refused");
        second.PutAside("silent");
        Assert.Equal(("a: refused; b: silent", null), (set.Unreadiness, set.Notice));
        Assert.Equal([first, second], set.Working());
        Assert.Equal(Math.Min(first.ResumesAt, second.ResumesAt), Assert.Single(set.Due()).ResumesAt);
    }

    private sealed class Server(string name, TimeProvider time) : DirectoryServer(name, Second, 10 * Second, time)
    {
        private readonly Channel<string> _events = Channel.CreateUnbounded<string>();

        public bool Answers { get; init; } = true;

        public Task<string> NextAsync() => _events.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));

        public override Task ProbeAsync(CancellationToken cancellationToken)
        {
            if (Answers)
            {
                Restore();
            }
            else
            {
                PutAside("refused");
            }

            return Task.CompletedTask;
        }

        protected override void OnPause(TimeSpan pause, string problem, bool isNew) => _events.Writer.TryWrite(isNew ? "new pause" : "further pause");

        protected override void OnRestored(bool hadFailed) => _events.Writer.TryWrite("restored");
    }
}
