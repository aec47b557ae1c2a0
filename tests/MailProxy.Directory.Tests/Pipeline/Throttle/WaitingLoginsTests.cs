using System.Net;
using System.Text;
using MailProxy.Directory.Pipeline.Throttle;
using MailProxy.Directory.Scram;
using MailProxy.Directory.Tests.Pipeline.Cache;
using MailProxy.Directory.Tests.Redis;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Throttle;

/// <summary>Many right logins that wait for a slow directory.</summary>
public sealed class WaitingLoginsTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly RecordingLogger _log = new();
    private readonly ScriptedProvider _provider = new();

    public ValueTask DisposeAsync() => _provider.DisposeAsync();

    [Theory]
    [InlineData(3, 200, false)]
    [InlineData(3, 200, true)]
    [InlineData(3, 1, true)]
    [InlineData(3_000, 1, false)]
    public async Task Right_logins_that_wait_are_no_guesses(int users, int addresses, bool isProof)
    {
        await using var directory = new ThrottledDirectory(_provider, new(), _log, _time, new Random(1));
        _provider.Hold();
        var all = StormAsync(directory, 3_000, users, addresses, isProof);
        _provider.LetGo();
        await Eventually.TrueAsync(() => all.IsCompleted, between: () => _time.Advance(TimeSpan.FromMilliseconds(50)));

        Assert.Equal([AuthenticationOutcome.Authenticated], (await all).Distinct());
        Assert.Empty(directory.HeldBack(_ => true));
    }

    [Fact]
    public async Task An_office_that_waits_too_long_is_put_off_and_not_reported_for_guessing()
    {
        await using var directory = new ThrottledDirectory(_provider, new(), _log, _time, new Random(1));
        _provider.Hold();
        var running = StormAsync(directory, 125, 125, 1, isProof: false);
        var late = AskAsync(directory, "late", 0, null);
        await Eventually.TrueAsync(() => late.IsCompleted, between: () => _time.Advance(TimeSpan.FromSeconds(7)));

        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, await late);
        Assert.Empty(_log.Entries);
        _provider.LetGo();
        await running;
    }

    [Fact]
    public async Task Wrong_proofs_that_have_waited_are_still_throttled()
    {
        await using var directory = new ThrottledDirectory(_provider, new(), _log, _time, new Random(1));
        _provider.Answer = AuthenticationOutcome.WrongPassword;
        _provider.Hold();
        var all = StormAsync(directory, 300, 1, 1, isProof: true);
        _provider.LetGo();
        await Eventually.TrueAsync(() => all.IsCompleted, between: () => _time.Advance(TimeSpan.FromSeconds(1)));

        Assert.InRange(_provider.Asked, 20, 30);
    }

    [Fact]
    public async Task Slow_refusals_let_no_more_guesses_pass_than_quick_ones()
    {
        await using var directory = new ThrottledDirectory(_provider, new(), _log, _time, new Random(1));
        _provider.Answer = AuthenticationOutcome.WrongPassword;
        _provider.Hold();
        var all = Task.WhenAll(Enumerable.Range(0, 40).Select(number => AskAsync(directory, "alice", number % 10, null, $"guess {number}")));
        _provider.LetGo();
        await Eventually.TrueAsync(() => all.IsCompleted, between: () => _time.Advance(TimeSpan.FromSeconds(1)));

        // The free ones, and the first turn of the slow queue.
        Assert.Equal(21, _provider.Asked);
    }

    [Theory]
    [Trait(Tier.Name, Tier.Servers)]
    [InlineData(100, false)]
    [InlineData(100, true)]
    [InlineData(1, true)]
    public async Task Right_logins_that_wait_are_no_guesses_with_shared_counts(int addresses, bool isProof)
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var node = await SharedNode.StartAsync(server, new ThrottleOptions());
        node.Provider.Answer = AuthenticationOutcome.Authenticated;
        node.Provider.Hold();
        var all = StormAsync(node.Directory, 100, 1, addresses, isProof);
        await Eventually.TrueAsync(() => node.Provider.Asked == (isProof ? 20 : 100));
        node.Provider.LetGo();

        Assert.Equal([AuthenticationOutcome.Authenticated], (await all).Distinct());
        Assert.Null(node.Counts.Notice);
    }

    private static Task<AuthenticationOutcome[]> StormAsync(ThrottledDirectory directory, int logins, int users, int addresses, bool isProof) =>
        Task.WhenAll(Enumerable.Range(0, logins)
            .Select(number => AskAsync(directory, $"user{number % users}", number % addresses, isProof ? ProofOf(number) : null)));

    private static DigestProof ProofOf(int number) => new(isKeyed: true, $"<{number}@example.org>", new byte[16]);

    private static async Task<AuthenticationOutcome> AskAsync(ThrottledDirectory directory, string user, int address, LoginProof? proof, string password = "right")
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        var request = new AuthenticationRequest(user, "", secret, "PLAIN", "imap", IPEndPoint.Parse($"192.0.2.{address}:1"), true) { Proof = proof };
        return (await directory.AuthenticateAsync(request, default)).Outcome;
    }
}
