using System.Net;
using System.Text;
using MailProxy.Directory.Pipeline.Throttle;
using MailProxy.Directory.Tests.Pipeline.Cache;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Throttle;

public sealed class ThrottledDirectoryTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly RecordingLogger _log = new();
    private readonly ScriptedProvider _provider = new() { Answer = AuthenticationOutcome.WrongPassword };
    private readonly ThrottleOptions _options = new() { Free = 3, FreeWhereKnown = 6, Exempt = ["203.0.113.0/24"] };
    private readonly ThrottledDirectory _directory;

    public ThrottledDirectoryTests() => _directory = new ThrottledDirectory(_provider, _options, _log, _time, new Random(1));

    public ValueTask DisposeAsync() => _directory.DisposeAsync();

    [Fact]
    public async Task After_a_few_wrong_passwords_delays_grow_until_attempts_are_refused()
    {
        var step = TimeSpan.FromMilliseconds(50);
        await FailAsync("a", "b", "c", "the first that takes a turn");
        foreach (var longest in new[] { 1.0, 2.0, 4.0 })
        {
            var next = AskAsync($"before {longest}");
            var waited = TimeSpan.Zero;
            for (; !next.IsCompleted; waited += step)
            {
                Assert.True(waited < TimeSpan.FromSeconds(longest) + step, $"{waited} of {longest} s");
                _time.Advance(step);
            }

            Assert.InRange(waited.TotalSeconds, (longest / 2) - step.TotalSeconds, longest + step.TotalSeconds);
            Assert.Equal(AuthenticationOutcome.WrongPassword, (await next).Outcome);
        }

        Assert.Equal(AuthenticationOutcome.Throttled, (await AskAsync("one more")).Outcome);
        _time.Advance(_options.Memory);
        await FailAsync("later");
    }

    [Fact]
    public async Task Wrong_passwords_delay_only_that_user_at_that_address()
    {
        for (var i = 0; i < 50; i++)
        {
            _ = AskAsync($"guess {i}");
        }

        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Throttled, (await AskAsync("right")).Outcome);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right", user: "bob")).Outcome);
        _provider.Answer = AuthenticationOutcome.WrongPassword;
        Assert.Equal(AuthenticationOutcome.WrongPassword, (await AtOnceAsync("rihgt", from: "198.51.100.1")).Outcome);
        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right", from: "198.51.100.1")).Outcome);
        Assert.Empty(_log.Entries);
    }

    [Fact]
    public async Task Simultaneous_attempts_are_made_one_by_one_and_the_last_are_refused()
    {
        _provider.Hold();
        var here = Enumerable.Range(0, 40).Select(number => AskAsync($"guess {number}")).ToList();
        Assert.Equal(_options.Free + 1, _provider.Asked);
        var everywhere = Enumerable.Range(0, 40).Select(number => AskAsync($"guess {number}", "bob", $"192.0.2.{number}")).ToList();
        Assert.Equal(_options.Free + 1 + (4 * _options.Free) + 1, _provider.Asked);
        Assert.Contains(here, one => one.IsCompleted && one.Result.Outcome == AuthenticationOutcome.Throttled);
        Assert.Contains(everywhere, one => one.IsCompleted && one.Result.Outcome == AuthenticationOutcome.Throttled);
        _provider.LetGo();

        // Some attempts still wait for their turn, so the clock runs until all have ended.
        var all = Task.WhenAll(here.Concat(everywhere));
        await Eventually.TrueAsync(() => all.IsCompleted, between: () => _time.Advance(TimeSpan.FromSeconds(1)));

        var results = await all;
        Assert.Equal(_provider.Asked, results.Count(result => result.Outcome == AuthenticationOutcome.WrongPassword));
        Assert.True(_provider.Asked < 40, $"{_provider.Asked}");
    }

    [Fact]
    public async Task Repeating_one_old_password_does_not_lock_the_user_out()
    {
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(AuthenticationOutcome.WrongPassword, (await AtOnceAsync("last year's")).Outcome);
        }

        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right")).Outcome);
    }

    [Fact]
    public async Task Many_programs_can_log_in_at_once_with_the_right_password()
    {
        _provider.Answer = AuthenticationOutcome.Authenticated;
        _provider.Hold();
        var asking = Enumerable.Range(0, 500).Select(_ => AskAsync("right")).ToList();
        Assert.Equal(500, _provider.Asked);
        _provider.LetGo();
        Assert.All(await Task.WhenAll(asking), result => Assert.Equal(AuthenticationOutcome.Authenticated, result.Outcome));
    }

    [Fact]
    public async Task A_user_can_log_in_from_a_known_address_during_an_attack()
    {
        _provider.Answer = AuthenticationOutcome.Authenticated;
        await AskAsync("right", from: "192.0.2.1");
        _provider.Answer = AuthenticationOutcome.WrongPassword;
        for (var i = 0; i < 100; i++)
        {
            _ = AskAsync($"guess {i}", from: $"198.51.100.{i}");
            _ = AskAsync($"guess {i}", $"user{i}", from: "192.0.2.1");
        }

        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right", from: "192.0.2.1")).Outcome);
    }

    [Theory]
    [InlineData("192.0.2.99", "192.0.2.98", "192.0.2.99")]
    [InlineData("2001:db8:1:2::9", "2001:db8:1:3::9", "2001:db8:1:2::/64")]
    public async Task An_address_that_tries_many_users_is_refused_and_logged_once(string from, string neighbour, string named)
    {
        for (var i = 0; i < 25 * _options.Free; i++)
        {
            // Attempts with unknown names count like all other failures.
            _provider.Answer = i % 2 == 0 ? AuthenticationOutcome.NoSuchUser : AuthenticationOutcome.WrongPassword;
            var one = AskAsync("123456", $"user{i}", from);
            _time.Advance(TimeSpan.FromSeconds(0.5));
            await one;
        }

        var asked = _provider.Asked;
        var later = Enumerable.Range(0, 50).Select(number => AskAsync("123456", $"somebody{number}", from)).ToList();
        Assert.InRange(_provider.Asked - asked, 0, 2);
        Assert.Contains(later, one => one.IsCompleted && one.Result.Outcome == AuthenticationOutcome.Throttled);
        Assert.StartsWith($"Passwords are guessed from {named}: ", Assert.Single(_log.Entries).Text, StringComparison.Ordinal);
        Assert.Contains(_directory.HeldBack(_ => true), held => held.IsOfAddress);
        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right", "somebody", neighbour)).Outcome);
    }

    [Fact]
    public async Task Attempts_from_exempt_networks_are_not_counted()
    {
        for (var i = 0; i < 200; i++)
        {
            Assert.Equal(AuthenticationOutcome.WrongPassword, (await AtOnceAsync($"guess {i}", from: "203.0.113.7")).Outcome);
        }

        await FailAsync("a", "b", "c");
    }

    [Theory]
    [InlineData(AuthenticationOutcome.WrongPassword, AuthenticationOutcome.NoSuchUser)]
    [InlineData(AuthenticationOutcome.NoSuchUser, AuthenticationOutcome.WrongPassword)]
    public async Task The_time_of_a_refusal_does_not_reveal_users(AuthenticationOutcome slow, AuthenticationOutcome quick)
    {
        _provider.Answer = slow;
        _provider.Hold();
        var first = AskAsync("a", "somebody");
        _time.Advance(TimeSpan.FromMilliseconds(80));
        _provider.LetGo();
        Assert.Equal(slow, (await first).Outcome);

        // From here on the provider answers at once, but each refusal must still take as long as the first refusal (80 ms).
        foreach (var outcome in new[] { quick, slow, quick })
        {
            _provider.Answer = outcome;
            var next = AskAsync("b", $"{outcome}");
            _time.Advance(TimeSpan.FromMilliseconds(79));
            Assert.False(next.IsCompleted);
            _time.Advance(TimeSpan.FromMilliseconds(1));
            Assert.Equal(outcome, (await next).Outcome);
        }

        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right")).Outcome);
    }

    [Fact]
    public async Task An_unblocked_user_can_log_in_at_once()
    {
        for (var i = 0; i < 40; i++)
        {
            _ = AskAsync($"guess {i}");
            _ = AskAsync("123456", $"user{i}", "198.51.100.7");
            _ = AskAsync("654321", $"user{i}", "198.51.100.7");
            _time.Advance(TimeSpan.FromSeconds(0.5));
        }

        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Throttled, (await AskAsync("right")).Outcome);
        Assert.Equal(AuthenticationOutcome.Throttled, (await AskAsync("right", "carol", "198.51.100.7")).Outcome);
        Assert.InRange(await _directory.UnblockAsync("Alice@example.org", null), 1, 9);
        Assert.InRange(await _directory.UnblockAsync(null, IPAddress.Parse("198.51.100.7")), 1, 99);
        Assert.Equal(0, await _directory.UnblockAsync("nobody", IPAddress.Parse("192.0.2.77")));
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right")).Outcome);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right", "carol", "198.51.100.7")).Outcome);
    }

    [Fact]
    public async Task Wrong_passwords_count_for_both_forms_of_a_users_domain()
    {
        for (var i = 0; i < 50; i++)
        {
            _ = AskAsync($"guess {i}", "alice@xn--mnchen-3ya.example");
        }

        Assert.Equal(AuthenticationOutcome.Throttled, (await AskAsync("one more", "alice@München.example")).Outcome);
        Assert.NotEqual(0, await _directory.UnblockAsync("alice@münchen.example", null));
        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right", "alice@xn--mnchen-3ya.example")).Outcome);
    }

    [Fact]
    public async Task Delayed_and_refused_users_are_listed_with_address_and_time()
    {
        var began = _time.GetUtcNow();
        await FailAsync("a", "b", "c");
        Assert.Empty(_directory.HeldBack(_ => true));
        for (var i = 0; i < 40; i++)
        {
            _ = AskAsync($"guess {i}");
        }

        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(AuthenticationOutcome.Throttled, (await AskAsync("again", "Alice")).Outcome);
        Assert.Empty(_directory.HeldBack(name => name == "bob"));
        var held = Assert.Single(_directory.HeldBack(name => name.Equals("alice", StringComparison.OrdinalIgnoreCase)));
        Assert.False(held.IsOfAddress);
        Assert.Equal(("192.0.2.99", began, began + TimeSpan.FromSeconds(30)), (held.Client, held.Since, held.Last));
        Assert.Equal((TimeSpan.Zero, "too many wrong passwords for this user from this address"), (held.Wait, held.Reason));

        await _directory.UnblockAsync("alice", null);
        Assert.Empty(_directory.HeldBack(_ => true));
        Assert.Equal(AuthenticationOutcome.WrongPassword, (await AskAsync("x", "dave")).Outcome);
        _ = Enumerable.Range(0, 40).Select(number => AskAsync($"{number}", "dave")).ToList();
        Assert.Single(_directory.HeldBack(_ => true));
        _time.Advance(_options.Memory);
        Assert.Empty(_directory.HeldBack(_ => true));
    }

    [Fact]
    public async Task Inspecting_an_account_does_not_count_as_an_attempt()
    {
        _provider.Answer = AuthenticationOutcome.NoSuchUser;
        for (var i = 0; i < 50; i++)
        {
            Assert.Equal(AuthenticationOutcome.NoSuchUser, (await _directory.InspectAsync("alice", "imap", default)).Outcome);
        }

        _provider.Answer = AuthenticationOutcome.Authenticated;
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AtOnceAsync("right")).Outcome);
    }

    [Fact]
    public async Task Faults_of_the_directory_never_count()
    {
        _provider.Answer = AuthenticationOutcome.TemporarilyUnavailable;
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await AtOnceAsync($"right {i}")).Outcome);
        }
    }

    [Fact]
    public async Task Cancelled_attempts_are_not_counted()
    {
        _provider.Hold();
        for (var i = 0; i < 10; i++)
        {
            using var leaving = new CancellationTokenSource();
            var one = AskAsync($"guess {i}", cancellationToken: leaving.Token);
            await leaving.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => one);
        }

        _provider.LetGo();
        await FailAsync("a", "b", "c");
    }

    [Fact]
    public void Invalid_options_are_errors()
    {
        var options = new DirectoryOptions { Provider = "static", Static = new() { Password = "{PLAIN}x" } };
        Assert.Empty(options.Validate("Directory"));
        (options.Guard.Free, options.Guard.FirstDelay, options.Guard.Entries, options.Guard.Exempt) = (0, TimeSpan.Zero, 1, ["192.0.2.0/24", "the office"]);
        Assert.Equal(
            ["Directory:Guard:Free", "Directory:Guard:FirstDelay", "Directory:Guard:Entries", "Directory:Guard:Exempt:1"],
            options.Validate("Directory").Select(error => error[..error.IndexOf(": ", StringComparison.Ordinal)]));
    }

    private async Task FailAsync(params string[] passwords)
    {
        foreach (var password in passwords)
        {
            Assert.Equal(AuthenticationOutcome.WrongPassword, (await AtOnceAsync(password)).Outcome);
        }
    }

    private Task<AuthenticationResult> AtOnceAsync(string password, string user = "alice", string from = "192.0.2.99")
    {
        var asking = AskAsync(password, user, from);
        Assert.True(asking.IsCompleted);
        return asking;
    }

    private async Task<AuthenticationResult> AskAsync(
        string password, string user = "alice", string from = "192.0.2.99", CancellationToken cancellationToken = default)
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        return await _directory.AuthenticateAsync(
            new AuthenticationRequest(user, "", secret, "PLAIN", "imap", new IPEndPoint(IPAddress.Parse(from), 1), true), cancellationToken);
    }
}
