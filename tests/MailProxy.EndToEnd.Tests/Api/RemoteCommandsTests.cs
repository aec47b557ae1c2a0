using System.CommandLine;
using MailProxy.Commands;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>Which commands a node runs for the clients of its admin API.</summary>
public sealed class RemoteCommandsTests
{
    // These commands start a node or access local files, so the API must not run them.
    private static readonly string[] Local =
    [
        "check", "dev", "domain", "import", "import csv", "import director", "import passwd", "import popmap", "init", "proxy", "settings", "store",
        "store archive", "directory", "operators", "operators add", "operators remove", "routes", "store adopt", "store backup", "init cluster",
        "init consul", "stores remove",
        "store convert", "store import", "store promote", "store repair", "store restore", "store verify", "user", "user add", "user password", "",
    ];

    [Fact]
    public void Each_command_is_either_for_clients_or_known_to_be_local()
    {
        var all = PathsOf(MailProxyCommand.Create(new RemoteOptions()), "").ToList();
        Assert.True(all.Count > 25);
        Assert.All(all, path =>
        {
            var parsed = MailProxyCommand.ParseRemote(path.Split(' ', StringSplitOptions.RemoveEmptyEntries));
            Assert.Equal(!Local.Contains(path), RemoteCommands.Find(parsed) is not null);
        });
    }

    [Theory]
    [InlineData("user move a@example.org store-2 --via /bin/sh")]
    [InlineData("sessions --config /etc/passwd")]
    [InlineData("sessions --set Admin:Port=1")]
    [InlineData("user add a@example.org")]
    [InlineData("user flush a@example.org --admin 192.0.2.1:80")]
    [InlineData("sessions --api http://192.0.2.1")]
    [InlineData("import users.txt")]
    [InlineData("proxies prune mail --list /bin/sh")]
    [InlineData("stores add store-3 192.0.2.1 --agent 192.0.2.1:8500")]
    [InlineData("proxy -c x")]
    public void What_concerns_the_nodes_machine_is_refused(string line) =>
        Assert.NotNull(RemoteCommands.RefusalAtNode(MailProxyCommand.ParseRemote(line.Split(' '))));

    [Theory]
    [InlineData("user move a@example.org store-2 --timeout 5")]
    [InlineData("sessions")]
    public void Other_commands_are_not(string line) => Assert.Null(RemoteCommands.RefusalAtNode(MailProxyCommand.ParseRemote(line.Split(' '))));

    [Fact]
    public void An_argument_cannot_name_a_file_of_the_node()
    {
        using var folder = new TempDirectory();
        File.WriteAllText(folder.File("secret"), "s3cret");
        var parsed = MailProxyCommand.ParseRemote(["stores", "@" + folder.File("secret")]);
        Assert.DoesNotContain("s3cret", string.Concat(parsed.Errors.Select(error => error.Message)), StringComparison.Ordinal);
        Assert.NotEmpty(parsed.Errors);
    }

    [Theory]
    [InlineData("user move a@example.org --status", false)]
    [InlineData("stores drain store-1 --dry-run", false)]
    [InlineData("user move a@example.org --resume", true)]
    public void A_command_that_only_shows_something_is_no_change(string line, bool isChange)
    {
        var parsed = MailProxyCommand.ParseRemote(line.Split(' '));
        var command = RemoteCommands.Find(parsed)!;
        Assert.Equal(isChange, command.Operation.IsAudited(command.RequestOf(parsed)));
    }

    private static IEnumerable<string> PathsOf(Command command, string path) =>
        command.Subcommands.SelectMany(next => PathsOf(next, $"{path} {next.Name}".Trim())).Append(path);
}
