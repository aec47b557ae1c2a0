using System.Net;
using System.Text;
using MailProxy.Directory.Pipeline.Cache;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Cache;

public sealed class CachingDirectoryTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly ScriptedProvider _provider = new();
    private readonly DirectoryCacheOptions _options = new()
    {
        Positive = TimeSpan.FromMinutes(1),
        Negative = TimeSpan.FromSeconds(5),
        LastGood = TimeSpan.FromHours(1),
        Entries = 1_000,
    };

    private readonly CachingDirectory _directory;

    public CachingDirectoryTests() => _directory = new CachingDirectory("test", _provider, _options, _time);

    public ValueTask DisposeAsync() => _directory.DisposeAsync();

    [Fact]
    public async Task A_cached_login_is_checked_again_when_it_expires()
    {
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        _time.Advance(TimeSpan.FromSeconds(59));
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        _time.Advance(TimeSpan.FromSeconds(1));
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 2);
    }

    [Theory]
    [InlineData(AuthenticationOutcome.WrongPassword)]
    [InlineData(AuthenticationOutcome.NoSuchUser)]
    [InlineData(AuthenticationOutcome.Disabled)]
    [InlineData(AuthenticationOutcome.Expired)]
    [InlineData(AuthenticationOutcome.NotAuthorized)]
    public async Task A_refusal_is_cached_briefly_and_for_that_password_only(AuthenticationOutcome refusal)
    {
        _provider.Answer = refusal;
        await ExpectAsync(refusal, asked: 1);
        _time.Advance(TimeSpan.FromSeconds(4));
        await ExpectAsync(refusal, asked: 1);
        _provider.Answer = AuthenticationOutcome.Authenticated;
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 2, password: "another");
        _time.Advance(TimeSpan.FromSeconds(1));
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 3);
    }

    [Fact]
    public async Task Temporary_faults_are_not_cached()
    {
        _provider.Answer = AuthenticationOutcome.TemporarilyUnavailable;
        await ExpectAsync(AuthenticationOutcome.TemporarilyUnavailable, asked: 1);
        await ExpectAsync(AuthenticationOutcome.TemporarilyUnavailable, asked: 2);
    }

    [Fact]
    public async Task The_last_good_answer_is_used_only_during_an_outage()
    {
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        _provider.Answer = AuthenticationOutcome.TemporarilyUnavailable;
        _provider.Unreadiness = "all servers are away";
        _time.Advance(TimeSpan.FromMinutes(60));
        var result = await AskAsync("secret");
        Assert.Equal(AuthenticationOutcome.Authenticated, result.Outcome);
        Assert.Contains("60 min old", result.Detail, StringComparison.Ordinal);
        Assert.Null(_directory.Unreadiness);
        Assert.Contains("all servers are away", _directory.Notice, StringComparison.Ordinal);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await AskAsync("another")).Outcome);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await AskAsync("secret")).Outcome);
    }

    [Fact]
    public async Task A_refusal_replaces_an_older_good_answer()
    {
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        _time.Advance(TimeSpan.FromMinutes(2));
        _provider.Answer = AuthenticationOutcome.Disabled;
        await ExpectAsync(AuthenticationOutcome.Disabled, asked: 2);
        _time.Advance(TimeSpan.FromMinutes(2));
        _provider.Answer = AuthenticationOutcome.TemporarilyUnavailable;
        await ExpectAsync(AuthenticationOutcome.TemporarilyUnavailable, asked: 3);
    }

    [Fact]
    public async Task A_disabled_user_cannot_use_another_cached_answer()
    {
        await AskAsync("secret", protocol: "pop3");
        await AskAsync("secret", user: "bob", protocol: "pop3");
        _time.Advance(TimeSpan.FromMinutes(2));
        _provider.Answer = AuthenticationOutcome.Disabled;
        await ExpectAsync(AuthenticationOutcome.Disabled, asked: 3);
        _provider.Answer = AuthenticationOutcome.TemporarilyUnavailable;
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await AskAsync("secret", protocol: "pop3")).Outcome);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AskAsync("secret", user: "bob", protocol: "pop3")).Outcome);
    }

    [Fact]
    public async Task An_invalid_answer_does_not_make_the_service_unready()
    {
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        _time.Advance(TimeSpan.FromMinutes(2));
        (_provider.Answer, _provider.HasAnswered) = (AuthenticationOutcome.TemporarilyUnavailable, true);
        await ExpectAsync(AuthenticationOutcome.TemporarilyUnavailable, asked: 2);
    }

    [Fact]
    public void Without_cached_answers_the_directory_is_unready_with_its_provider()
    {
        _provider.Unreadiness = "away";
        Assert.Equal("away", _directory.Unreadiness);
    }

    [Fact]
    public async Task Equal_simultaneous_requests_are_sent_once()
    {
        _provider.Hold();
        var asking = Enumerable.Range(0, 50).Select(_ => AskAsync("secret")).ToList();
        var other = AskAsync("another");
        Assert.Equal(2, _provider.Asked);
        _provider.LetGo();
        Assert.All(await Task.WhenAll(asking), result => Assert.Equal(AuthenticationOutcome.Authenticated, result.Outcome));
        await other;
        Assert.Equal(2, _provider.Asked);
    }

    [Fact]
    public async Task A_shared_request_is_cancelled_only_by_its_last_caller()
    {
        _provider.Hold();
        using var first = new CancellationTokenSource();
        using var second = new CancellationTokenSource();
        var one = AskAsync("secret", cancellationToken: first.Token);
        var two = AskAsync("secret", cancellationToken: second.Token);
        await first.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => one);
        Assert.False(_provider.WasGivenUp);
        await second.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => two);
        Assert.True(_provider.WasGivenUp);
        _provider.LetGo();
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AskAsync("secret")).Outcome);
    }

    [Fact]
    public async Task The_secret_is_valid_until_the_answer_even_if_the_first_caller_has_left()
    {
        _provider.Hold();
        using var gone = new CancellationTokenSource();
        var one = AskAsync("secret", cancellationToken: gone.Token);
        var two = AskAsync("secret");
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => one);
        Assert.Equal("secret", Encoding.UTF8.GetString(_provider.Secret!.Octets.Span));
        _provider.LetGo();
        await two;
        Assert.True(_provider.Secret.Octets.IsEmpty);
    }

    [Fact]
    public async Task Cached_answers_of_an_old_version_are_not_used()
    {
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        Assert.Equal(LookupOutcome.Found, (await _directory.LookUpAsync("a@example.org", CancellationToken.None)).Outcome);
        _provider.Version++;
        _provider.Answer = AuthenticationOutcome.Disabled;
        _provider.Found = LookupOutcome.NoSuchUser;
        await ExpectAsync(AuthenticationOutcome.Disabled, asked: 2);
        Assert.Equal(LookupOutcome.NoSuchUser, (await _directory.LookUpAsync("a@example.org", CancellationToken.None)).Outcome);
    }

    [Fact]
    public async Task Forgetting_a_user_clears_only_that_users_cached_answers()
    {
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        await AskAsync("secret", user: "bob");
        await _directory.LookUpAsync("ALICE@example.org", CancellationToken.None);
        Assert.Equal(2, _directory.Forget("Alice@Example.org"));
        Assert.Equal(0, _directory.Forget("alice@example.org"));
        await AskAsync("secret", user: "bob");
        Assert.Equal(2, _provider.Asked);
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 3);
    }

    [Fact]
    public async Task A_forgotten_home_comes_back_neither_as_last_good_answer_nor_with_an_answer_on_its_way()
    {
        await AskAsync("secret");
        await LookUpAsync(LookupOutcome.Found, lookedUp: 1);
        await AskAsync("secret", user: "bob");
        _provider.Hold();
        var onItsWay = AskAsync("another");

        _directory.ForgetWhere(user => user.Name == "alice@example.org");

        _provider.LetGo();
        await onItsWay;
        (_provider.Answer, _provider.Found) = (AuthenticationOutcome.TemporarilyUnavailable, LookupOutcome.TemporarilyUnavailable);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await AskAsync("secret")).Outcome);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await AskAsync("another")).Outcome);
        await LookUpAsync(LookupOutcome.TemporarilyUnavailable, lookedUp: 2);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await AskAsync("secret", user: "bob")).Outcome);
    }

    [Fact]
    public async Task Addresses_are_cached_like_logins()
    {
        await LookUpAsync(LookupOutcome.Found, lookedUp: 1);
        _time.Advance(TimeSpan.FromSeconds(59));
        await LookUpAsync(LookupOutcome.Found, lookedUp: 1);
        _time.Advance(TimeSpan.FromSeconds(2));
        _provider.Found = LookupOutcome.TemporarilyUnavailable;
        await LookUpAsync(LookupOutcome.Found, lookedUp: 2);
        _provider.Found = LookupOutcome.NoSuchUser;
        await LookUpAsync(LookupOutcome.NoSuchUser, lookedUp: 3);
        await LookUpAsync(LookupOutcome.NoSuchUser, lookedUp: 3);
        _time.Advance(TimeSpan.FromSeconds(5));
        _provider.Found = LookupOutcome.TemporarilyUnavailable;
        await LookUpAsync(LookupOutcome.TemporarilyUnavailable, lookedUp: 4);
    }

    [Fact]
    public async Task Many_wrong_passwords_do_not_remove_good_answers_from_the_cache()
    {
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1);
        _provider.Answer = AuthenticationOutcome.WrongPassword;
        for (var i = 0; i < 5 * _options.Capacity; i++)
        {
            await AskAsync($"guess {i}");
        }

        _provider.Answer = AuthenticationOutcome.TemporarilyUnavailable;
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 1 + (5 * _options.Capacity));
    }

    [Fact]
    public async Task After_an_exception_the_provider_is_asked_again()
    {
        _provider.Fault = new InvalidOperationException("broken");
        await Assert.ThrowsAsync<InvalidOperationException>(() => AskAsync("secret"));
        _provider.Fault = null;
        await ExpectAsync(AuthenticationOutcome.Authenticated, asked: 2);
    }

    private async Task ExpectAsync(AuthenticationOutcome outcome, int asked, string password = "secret")
    {
        Assert.Equal(outcome, (await AskAsync(password)).Outcome);
        Assert.Equal(asked, _provider.Asked);
    }

    private async Task LookUpAsync(LookupOutcome outcome, int lookedUp)
    {
        Assert.Equal(outcome, (await _directory.LookUpAsync("alice@example.org", CancellationToken.None)).Outcome);
        Assert.Equal(lookedUp, _provider.LookedUp);
    }

    private async Task<AuthenticationResult> AskAsync(
        string password, string user = "alice", string protocol = "imap", CancellationToken cancellationToken = default)
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        var request = new AuthenticationRequest(user, "", secret, "PLAIN", protocol, new IPEndPoint(IPAddress.Loopback, 1), true);
        return await _directory.AuthenticateAsync(request, cancellationToken);
    }
}
