using MailProxy.Directory.Providers.File;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.File;

public sealed class FileReloadTests : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly RecordingLogger<FileUserDirectory> _logger = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly string _path;
    private FileUserDirectory? _directory;

    public FileReloadTests() => _path = _folder.File("users.json");

    public async ValueTask DisposeAsync()
    {
        if (_directory is not null)
        {
            await _directory.DisposeAsync();
        }

        _folder.Dispose();
    }

    [Fact]
    public async Task Before_it_starts_it_is_unavailable_not_wrong()
    {
        Write("alice");
        _directory = new FileUserDirectory(new FileDirectoryOptions { Path = _path }, _logger, _time);
        using var secret = new Secret("secret"u8.ToArray());
        var request = new AuthenticationRequest("alice", "", secret, "PLAIN", "imap", null, true);

        var result = await _directory.AuthenticateAsync(request, CancellationToken.None);

        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.Equal(LookupOutcome.TemporarilyUnavailable, (await _directory.LookUpAsync("alice", CancellationToken.None)).Outcome);
        Assert.Contains("has not been read yet", _directory.Unreadiness, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_is_missing_at_the_start_is_read_when_it_appears()
    {
        await StartAsync();
        Assert.Contains("cannot be read", _directory!.Unreadiness, StringComparison.Ordinal);
        Assert.Single(_logger.Entries, line => line.Level == LogLevel.Error);

        Write("alice");
        Poll();

        Assert.True(await KnowsAsync("alice"));
        Assert.Null(_directory.Unreadiness);
        Assert.Null(_directory.Notice);
    }

    [Fact]
    public async Task A_changed_file_is_read_at_the_next_poll()
    {
        Write("alice");
        await StartAsync();

        Write("bobby");
        Poll();

        Assert.True(await KnowsAsync("bobby"));
        Assert.False(await KnowsAsync("alice"));
    }

    [Fact]
    public async Task A_file_replaced_by_rename_is_read()
    {
        Write("alice");
        await StartAsync();

        var other = _folder.File("users.json.new");
        System.IO.File.WriteAllText(other, UserFiles.With(UserFiles.User("bobby")));
        System.IO.File.Move(other, _path, overwrite: true);
        Poll();

        Assert.True(await KnowsAsync("bobby"));
    }

    [Fact]
    public async Task A_changed_symbolic_link_is_followed()
    {
        // Kubernetes changes a mounted ConfigMap this way: the link is replaced, and the file's name stays.
        System.IO.File.WriteAllText(_folder.File("one"), UserFiles.With(UserFiles.User("alice")));
        System.IO.File.WriteAllText(_folder.File("two"), UserFiles.With(UserFiles.User("bobby")));
        System.IO.File.CreateSymbolicLink(_path, _folder.File("one"));
        await StartAsync();

        System.IO.File.CreateSymbolicLink(_folder.File("link"), _folder.File("two"));
        System.IO.File.Move(_folder.File("link"), _path, overwrite: true);
        Poll();

        Assert.True(await KnowsAsync("bobby"));
    }

    [Fact]
    public async Task Errors_in_a_new_version_are_logged_once_and_the_old_one_stays_in_use()
    {
        Write("alice");
        await StartAsync();

        System.IO.File.WriteAllText(_path, "{\"domains\": [\"example.org\"], \"users\": [{\"name\": \"bob\", \"password\": \"hunter2\"}]}");
        Poll();
        Poll();
        Poll();

        Assert.True(await KnowsAsync("alice"));
        Assert.Null(_directory!.Unreadiness);
        Assert.Contains("the previous version stays in use: line 1, /users/0/password: has no scheme", _directory.Notice, StringComparison.Ordinal);
        var told = Assert.Single(_logger.Entries, line => line.Level == LogLevel.Error).Text;
        Assert.Contains("the previous version stays in use", told, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", told + _directory.Notice, StringComparison.Ordinal);

        Write("carol");
        Poll();

        Assert.True(await KnowsAsync("carol"));
        Assert.Null(_directory.Notice);
    }

    [Fact]
    public void A_file_that_changes_while_it_is_read_is_read_again()
    {
        // The first read gets only the beginning of the file. The second read gets all of it.
        var whole = UserFiles.With(UserFiles.User("alice"));
        using var growing = new GrowingStream(System.Text.Encoding.UTF8.GetBytes(whole), first: 20);
        var half = UserFile.Parse(growing, "");
        Assert.Single(half.Errors);
        Assert.NotEqual(UserFiles.Parse(whole).Digest, half.Digest);
    }

    [Fact]
    public async Task Errors_that_last_only_a_moment_are_not_logged()
    {
        Write("alice");
        await StartAsync();

        // A file that is overwritten in place is empty for a moment. In this test, no time passes between the checks.
        System.IO.File.WriteAllText(_path, "");
        CurrentFile current = new(_path, "", "+", null, _logger, _time);
        Write("alice");
        current.Check();
        System.IO.File.WriteAllText(_path, "{");
        current.Check();
        Assert.NotNull(current.Problem);
        Write("bobby");
        current.Check();

        Assert.Null(current.Problem);
        Assert.DoesNotContain(_logger.Entries, line => line.Level == LogLevel.Error);
    }

    [Fact]
    public async Task When_the_file_is_deleted_the_last_good_version_stays_in_use()
    {
        Write("alice");
        await StartAsync();

        System.IO.File.Delete(_path);
        Poll();
        Poll();

        Assert.True(await KnowsAsync("alice"));
        Assert.Contains("cannot be read", _directory!.Notice, StringComparison.Ordinal);
        Assert.Single(_logger.Entries, line => line.Level == LogLevel.Error);
    }

    [Fact]
    public async Task An_unchanged_file_is_not_loaded_again()
    {
        Write("alice");
        await StartAsync();

        Poll();
        System.IO.File.SetLastWriteTimeUtc(_path, DateTime.UtcNow.AddMinutes(1));
        Poll();

        Assert.Single(_logger.Entries);
    }

    private void Write(string user) => System.IO.File.WriteAllText(_path, UserFiles.With(UserFiles.User(user)));

    private async Task StartAsync()
    {
        _directory = new FileUserDirectory(new FileDirectoryOptions { Path = _path }, _logger, _time);
        await _directory.StartAsync(CancellationToken.None);
    }

    // The manual promises a check within this time.
    private void Poll() => _time.Advance(TimeSpan.FromSeconds(2));

    private async Task<bool> KnowsAsync(string name) =>
        (await _directory!.LookUpAsync($"{name}@example.org", CancellationToken.None)).Outcome == LookupOutcome.Found;
}
