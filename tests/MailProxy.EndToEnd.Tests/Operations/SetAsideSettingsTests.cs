using MailProxy.Commands;
using MailProxy.Configuration;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class SetAsideSettingsTests
{
    [Theory]
    [InlineData("/srv/aside", "/srv/state/routing.json", "/etc/mailproxy/proxy.json", "/srv/aside")]
    [InlineData("", "/srv/state/routing.json", "/etc/mailproxy/proxy.json", "/srv/state/set-aside")]
    [InlineData("", "", "/etc/mailproxy/proxy.json", "/var/lib/mailproxy/set-aside")]
    [InlineData("", "", "/srv/dev/proxy.json", "/srv/dev/set-aside")]
    public void Each_configuration_has_a_folder(string named, string routes, string file, string expected)
    {
        var config = new ProxyConfig { Admin = { SetAsideFolder = named }, Routing = { LastGood = { File = routes } } };
        Assert.Equal(expected, ClusterConfiguration.SetAsideFolderOf(config, file));
    }

    [Fact]
    public void The_schedule_is_off_by_default_and_refused_on_a_node_that_would_not_run_it()
    {
        var options = new AdminOptions();
        Assert.Equal(TimeSpan.Zero, options.SetAsideKeep);

        options.SetAsideKeep = TimeSpan.FromDays(30);

        Assert.StartsWith("Admin:SetAsideKeep", Assert.Single(options.Validate("Admin")));
    }

    [Theory]
    [InlineData("stores purge old --older-than 7d", true)]
    [InlineData("stores purge old", false)]
    [InlineData("stores purge old --older-than 7", false)]
    [InlineData("stores purge old --older-than=-1d", false)]
    [InlineData("user merge ann", false)]
    [InlineData("set-aside ann", true)]
    [InlineData("set-aside restore ann", true)]
    [InlineData("set-aside restore", false)]
    [InlineData("set-aside delete", false)]
    [InlineData("set-aside delete --force --dry-run", false)]
    [InlineData("set-aside delete ann", true)]
    [InlineData("set-aside delete --file a.tar", true)]
    [InlineData("set-aside delete --older-than 30d", true)]
    [InlineData("set-aside delete ann --older-than 30", false)]
    [InlineData("set-aside delete  --older-than 30d", false)]
    [InlineData("user move ann old --discard", true)]
    [InlineData("user move ann --discard", false)]
    [InlineData("user move ann old --discard --dry-run", false)]
    public void A_command_line_leaves_nothing_to_guess(string line, bool isValid) =>
        Assert.Equal(isValid, MailProxyCommand.ParseRemote(line.Split(' ')).Errors.Count == 0);
}
