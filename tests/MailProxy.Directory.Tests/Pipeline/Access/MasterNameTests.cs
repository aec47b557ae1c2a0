using System.Net;
using System.Text;
using MailProxy.Directory.Tests.Providers.File;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Access;

/// <summary>Logins as <c>user*master</c>, against a directory with all its layers.</summary>
public sealed class MasterNameTests : IAsyncDisposable
{
    private const string Admin = "admin@example.org";

    private static readonly IPEndPoint Client = new(IPAddress.Parse("192.0.2.1"), 1);

    private readonly TempFolder _folder = new();
    private IDirectoryProvider? _directory;

    public async ValueTask DisposeAsync()
    {
        await (_directory?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Dispose();
    }

    [Theory]
    [InlineData("alice*admin", "*", "alice", "admin")]
    [InlineData("alice@example.org*admin@example.org", "*", "alice@example.org", "admin@example.org")]
    [InlineData("alice*admin*x", "*", "alice", "admin*x")]
    [InlineData("alice%admin", "%", "alice", "admin")]
    [InlineData("alice*admin", "%", null, null)]
    [InlineData("alice*admin", "", null, null)]
    [InlineData("alice*", "*", null, null)]
    [InlineData("*admin", "*", null, null)]
    [InlineData("*", "*", null, null)]
    [InlineData("", "*", null, null)]
    public void A_name_is_split_at_its_first_separator(string name, string separator, string? user, string? master)
    {
        var names = MasterName.Of(name, separator);
        Assert.Equal((user, master), (names?.User, names?.Master));
    }

    [Theory]
    [InlineData("alice@example.org*admin@example.org", "", "secret", AuthenticationOutcome.Authenticated)]
    [InlineData("alice*admin", "", "secret", AuthenticationOutcome.Authenticated)]
    [InlineData("alice*admin", "alice*admin", "secret", AuthenticationOutcome.Authenticated)]
    [InlineData("alice*admin", "", "alices", AuthenticationOutcome.WrongPassword)]
    [InlineData("alice*admin", "bob", "secret", AuthenticationOutcome.NoSuchUser)]
    [InlineData("bob*admin", "", "secret", AuthenticationOutcome.NotAuthorized)]
    [InlineData("nobody*admin", "", "secret", AuthenticationOutcome.NotAuthorized)]
    [InlineData("alice*nobody", "", "secret", AuthenticationOutcome.NoSuchUser)]
    [InlineData("admin*alice", "", "alices", AuthenticationOutcome.NotAuthorized)]
    public async Task The_directory_says_who_may_act_as_whom(string name, string authorize, string password, AuthenticationOutcome expected)
    {
        await StartAsync("*");
        var result = await LogInAsync(name, password, authorize);
        Assert.Equal(expected, result.Outcome);
        Assert.Equal(
            expected == AuthenticationOutcome.Authenticated ? ("alice@example.org", Admin) : (null, null), (result.User?.Name, result.Actor?.Name));
    }

    [Fact]
    public async Task A_star_lets_a_user_act_as_everybody()
    {
        await StartAsync("*");
        Assert.Equal("bob@example.org", (await LogInAsync("bob*chief", "chiefs")).User?.Name);
        Assert.Equal(AuthenticationOutcome.NotAuthorized, (await LogInAsync("nobody*chief", "chiefs")).Outcome);
    }

    [Fact]
    public async Task A_user_who_has_the_whole_name_logs_in_as_before()
    {
        await StartAsync("*");
        var own = await LogInAsync("star*admin@example.org", "stars");
        Assert.Equal((AuthenticationOutcome.Authenticated, "star*admin@example.org", null), (own.Outcome, own.User?.Name, own.Actor));
        Assert.Equal(AuthenticationOutcome.WrongPassword, (await LogInAsync("star*admin@example.org", "secret")).Outcome);
    }

    [Theory]
    [InlineData("")]
    [InlineData("%")]
    public async Task Without_this_separator_there_is_no_such_user(string separator)
    {
        await StartAsync(separator);
        Assert.Equal(AuthenticationOutcome.NoSuchUser, (await LogInAsync("alice*admin", "secret")).Outcome);
    }

    [Fact]
    public async Task Wrong_passwords_count_for_the_master_and_not_for_the_user()
    {
        await StartAsync("*");
        for (var guess = 0; guess < 50; guess++)
        {
            // Not awaited, because the throttle delays some of these logins.
            _ = LogInAsync("alice*admin", $"guess {guess}");
        }

        Assert.Equal(AuthenticationOutcome.Throttled, (await LogInAsync("alice*admin", "secret")).Outcome);
        Assert.Equal(AuthenticationOutcome.Throttled, (await LogInAsync("admin", "secret")).Outcome);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await LogInAsync("alice", "alices")).Outcome);
        Assert.Equal("admin", Assert.Single(_directory!.HeldBack(_ => true)).User);
    }

    private async Task StartAsync(string separator)
    {
        var path = _folder.File("users.json");
        await System.IO.File.WriteAllTextAsync(path, """
            {"domains": ["example.org"], "users": [
              {"name": "alice", "password": "{PLAIN}alices"},
              {"name": "bob", "password": "{PLAIN}bobs"},
              {"name": "star*admin", "password": "{PLAIN}stars"},
              {"name": "chief", "password": "{PLAIN}chiefs", "mayActAs": ["*"]},
              {"name": "admin", "password": "{PLAIN}secret", "mayActAs": ["alice"]}]}
            """);

        // Without the cache, everything runs on the test's own thread.
        var options = new DirectoryOptions { Provider = "file", File = { Path = path }, Cache = { Positive = TimeSpan.Zero, Negative = TimeSpan.Zero } };
        _directory = UserDirectoryFactory.Create(options, NullLoggerFactory.Instance, new FakeTimeProvider(), masterSeparator: separator);
        await _directory.StartAsync(CancellationToken.None);
    }

    private async Task<AuthenticationResult> LogInAsync(string name, string password, string authorize = "")
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        return await _directory!.AuthenticateAsync(
            new AuthenticationRequest(name, authorize, secret, "PLAIN", "imap", Client, IsEncrypted: true), CancellationToken.None);
    }
}
