using MailProxy.Directory.Providers.File;
using MailProxy.Directory.Tests.Providers.File;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests;

public sealed class DirectoryOptionsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_unknown_provider_is_an_error_that_lists_the_known_ones() =>
        Assert.Equal(
            "Directory:Provider: 'ldapp' is not a provider; there are: file, ldap, postgresql, mysql, sqlite, http, oauth, store, static, chain",
            Assert.Single(new DirectoryOptions { Provider = "ldapp" }.Validate("Directory")));

    [Fact]
    public void A_missing_path_and_a_missing_file_are_errors()
    {
        Assert.StartsWith("Directory:File:Path: is empty", Assert.Single(new DirectoryOptions().Validate("Directory")), StringComparison.Ordinal);
        Assert.StartsWith(
            "Directory:File:Path: '/nowhere/users.json' cannot be read", Assert.Single(Options("/nowhere/users.json").Validate("Directory")),
            StringComparison.Ordinal);
        Assert.EndsWith("mailproxy user add NAME", Assert.Single(Options(_folder.File("none.json")).Validate("Directory")), StringComparison.Ordinal);
        Assert.StartsWith("Directory:File:Path: ", Assert.Single(Options(_folder.Path).Validate("Directory")), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_error_in_the_file_is_reported()
    {
        var path = _folder.File("users.json");
        System.IO.File.WriteAllText(path, "{\"domains\": [\"example.org\"],\n\"users\": [{\"name\": \"alice\"},\n{\"name\": \"b b\"}]}");

        Assert.Equal(
            [
                $"{path}: line 2, /users/0: has no \"password\"",
                $"{path}: line 3, /users/1/name: is not a name of the form user@domain",
                $"{path}: line 3, /users/1: has no \"password\"",
            ],
            Options(path).Validate("Directory").Order());
    }

    [Fact]
    public async Task Valid_options_create_a_directory_that_starts()
    {
        var path = _folder.File("users.json");
        await System.IO.File.WriteAllTextAsync(path, UserFiles.With(UserFiles.User("alice")), TestContext.Current.CancellationToken);
        var options = Options(path);
        options.Provider = "File";

        Assert.Empty(options.Validate("Directory"));
        await using var directory = UserDirectoryFactory.Create(options, NullLoggerFactory.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        Assert.Null(directory.Unreadiness);
        Assert.Equal(LookupOutcome.Found, (await directory.LookUpAsync("alice", CancellationToken.None)).Outcome);

        await directory.DisposeAsync();
        using var secret = new Secret("secret"u8.ToArray());
        var late = new AuthenticationRequest("alice", "", secret, "PLAIN", "imap", null, true);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await directory.AuthenticateAsync(late, CancellationToken.None)).Outcome);
    }

    private static DirectoryOptions Options(string path) => new() { File = new FileDirectoryOptions { Path = path } };
}
