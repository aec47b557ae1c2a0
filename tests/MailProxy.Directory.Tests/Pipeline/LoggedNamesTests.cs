using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline;

public sealed class LoggedNamesTests
{
    [Theory]
    [InlineData("file", null, "alice", true)]
    [InlineData("file", null, "nobody@example.org", true)]
    [InlineData("file", null, "hunter2", false)]
    [InlineData("file", null, "p@ss.word", false)]
    [InlineData("file", false, "alice", true)]
    [InlineData("file", false, "nobody@example.org", false)]
    [InlineData("file", true, "hunter2", true)]
    [InlineData("static", null, "nobody@example.org", true)]
    [InlineData("static", null, "hunter2", false)]
    [InlineData("store", null, "nobody@example.org", true)]
    [InlineData("store", null, "p@ss.word", false)]
    public async Task A_name_is_logged_if_it_is_a_users_or_has_a_local_domain(string provider, bool? showUnknown, string name, bool isShown)
    {
        using var folder = new TempDirectory();
        var options = new DirectoryOptions { Provider = provider };
        options.Guard.ShowUnknownUsers = showUnknown;
        options.Static = new() { Password = "{PLAIN}secret", Domains = ["example.org"] };
        options.Store.Domains = ["example.org"];
        options.File.Path = folder.File("users.json");
        await File.WriteAllTextAsync(options.File.Path, """{ "domains": ["example.org"], "users": [{ "name": "alice", "password": "{PLAIN}x" }] }""");
        await using var directory = UserDirectoryFactory.Create(options, NullLoggerFactory.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);

        using var password = new Secret("wrong"u8.ToArray());
        var answer = await directory.AuthenticateAsync(new(name, "", password, "PLAIN", "imap", null, true), CancellationToken.None);
        Assert.Equal(isShown, directory.MayLog(name, answer));
    }

    [Theory]
    [InlineData("Hunter2", "no entry matches (uid=hunter2)", TypedName.Hidden)]
    [InlineData("p@ssw0rd", "ssw0rd is not one of Domains", TypedName.Hidden)]
    [InlineData("hunter2", "unknown user", "unknown user")]
    public void A_reason_that_repeats_a_hidden_name_is_hidden_too(string name, string reason, string logged) =>
        Assert.Equal(logged, TypedName.Without(name, reason));
}
