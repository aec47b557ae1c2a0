using System.Text;
using MailProxy.Directory.Providers.File;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.File;

public sealed class FileUserDirectoryTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly RecordingLogger<FileUserDirectory> _logger = new();
    private FileUserDirectory _directory = null!;

    public async ValueTask InitializeAsync()
    {
        var path = _folder.File("users.json");
        await System.IO.File.WriteAllTextAsync(path, UserFiles.Example);
        var options = new FileDirectoryOptions { Path = path, DefaultDomain = "example.org" };
        _directory = new FileUserDirectory(options, _logger, new FakeTimeProvider());
        await _directory.StartAsync(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await _directory.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("alice@example.org", "", "secret", AuthenticationOutcome.Authenticated, "alice@example.org")]
    [InlineData("ALICE", "", "secret", AuthenticationOutcome.Authenticated, "alice@example.org")]
    [InlineData("alice@example.net", "Alice@Example.Org", "secret", AuthenticationOutcome.Authenticated, "alice@example.org")]
    [InlineData("bob@example.org", "", "secret", AuthenticationOutcome.Authenticated, "bob@example.org")]
    [InlineData("alice@example.org", "bob@example.org", "secret", AuthenticationOutcome.Authenticated, "bob@example.org")]
    [InlineData("alice@example.org", "", "Secret", AuthenticationOutcome.WrongPassword, null)]
    [InlineData("alice@example.org", "", "", AuthenticationOutcome.WrongPassword, null)]
    [InlineData("alice@example.org", "", "secret\0", AuthenticationOutcome.WrongPassword, null)]
    [InlineData("alice@example.org", "bob@example.org", "wrong", AuthenticationOutcome.WrongPassword, null)]
    [InlineData("ghost@example.org", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("alice@example.com", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("alice@example.org\r\nx", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("%s%n", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("*", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("team@example.org", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("alice+x@example.org", "", "secret", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("dan@example.org", "", "secret", AuthenticationOutcome.Disabled, "dan@example.org")]
    [InlineData("dan@example.org", "", "wrong", AuthenticationOutcome.WrongPassword, null)]
    [InlineData("carol@example.org", "", "secret", AuthenticationOutcome.Expired, "carol@example.org")]
    [InlineData("carol@example.org", "", "wrong", AuthenticationOutcome.WrongPassword, null)]
    [InlineData("alice@example.org", "dan@example.org", "secret", AuthenticationOutcome.Disabled, "dan@example.org")]
    [InlineData("alice@example.org", "carol@example.org", "secret", AuthenticationOutcome.NotAuthorized, null)]
    [InlineData("bob@example.org", "alice@example.org", "secret", AuthenticationOutcome.NotAuthorized, null)]
    [InlineData("alice@example.org", "ghost@example.org", "secret", AuthenticationOutcome.NotAuthorized, null)]
    [InlineData("alice@example.org", "team@example.org", "secret", AuthenticationOutcome.NotAuthorized, null)]
    public async Task Logins_are_accepted_or_refused(string name, string actAs, string password, AuthenticationOutcome outcome, string? user)
    {
        // Run twice, to detect state left over from the first run.
        foreach (var _ in new[] { 1, 2 })
        {
            var result = await AuthenticateAsync(name, actAs, password);

            Assert.Equal(outcome, result.Outcome);
            Assert.Equal(user, result.User?.Name);
        }
    }

    [Theory]
    [InlineData("alice@example.org", AuthenticationOutcome.Authenticated, "alice@example.org")]
    [InlineData("ALICE", AuthenticationOutcome.Authenticated, "alice@example.org")]
    [InlineData("alice@example.net", AuthenticationOutcome.Authenticated, "alice@example.org")]
    [InlineData("dan@example.org", AuthenticationOutcome.Disabled, "dan@example.org")]
    [InlineData("carol@example.org", AuthenticationOutcome.Expired, "carol@example.org")]
    [InlineData("team@example.org", AuthenticationOutcome.NoSuchUser, null)]
    [InlineData("ghost@example.org", AuthenticationOutcome.NoSuchUser, null)]
    public async Task An_account_can_be_inspected_without_its_password(string name, AuthenticationOutcome outcome, string? user)
    {
        var result = await ((IUserDirectory)_directory).InspectAsync(name, "imap", TestContext.Current.CancellationToken);

        Assert.Equal((outcome, user), (result.Outcome, result.User?.Name));
    }

    [Fact]
    public async Task Simultaneous_attempts_are_independent()
    {
        var attempts = Enumerable.Range(0, 400).Select(async n =>
        {
            var right = n % 2 == 0;
            var result = await AuthenticateAsync(n % 3 == 0 ? "alice" : "bob", "", right ? "secret" : "wrong");
            return result.Outcome == (right ? AuthenticationOutcome.Authenticated : AuthenticationOutcome.WrongPassword);
        });

        Assert.All(await Task.WhenAll(attempts), Assert.True);
    }

    [Fact]
    public async Task Answers_and_log_contain_no_password()
    {
        var told = new StringBuilder();
        foreach (var name in new[] { "alice", "bob", "ghost", "dan", "carol" })
        {
            foreach (var password in new[] { "secret", "exact", "hunter2" })
            {
                told.Append(await AuthenticateAsync(name, "", password));
            }
        }

        foreach (var text in _logger.Entries.Select(entry => entry.Text + entry.Exception))
        {
            told.Append(text);
        }

        Assert.All(new[] { "secret", "hunter2", "exact", "6qOPkY" }, word => Assert.DoesNotContain(word, told.ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_cancelled_query_has_no_answer()
    {
        using var cancelled = new CancellationTokenSource();
        await cancelled.CancelAsync();
        using var secret = new Secret("secret"u8.ToArray());

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            async () => await _directory.AuthenticateAsync(Request("alice", "", secret), cancelled.Token));
    }

    [Fact]
    public async Task A_password_is_compared_for_unknown_users_too()
    {
        // The query is cancelled after the name was looked up, so only a comparison can notice that.
        using var stop = new CancellationTokenSource();
        using var secret = new Secret("wrong"u8.ToArray());
        var request = new AuthenticationRequest("ghost", "", secret, "PLAIN", "imap", null, true) { Trace = _ => stop.Cancel() };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _directory.AuthenticateAsync(request, stop.Token));
    }

    private async Task<AuthenticationResult> AuthenticateAsync(string name, string actAs, string password)
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        return await _directory.AuthenticateAsync(Request(name, actAs, secret), CancellationToken.None);
    }

    private static AuthenticationRequest Request(string name, string actAs, Secret secret) => new(name, actAs, secret, "PLAIN", "imap", null, true);
}
