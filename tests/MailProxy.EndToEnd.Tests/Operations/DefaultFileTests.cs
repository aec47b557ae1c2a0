using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>Tests which configuration file a command reads if none is given.</summary>
public sealed class DefaultFileTests
{
    [Theory]
    [InlineData("a.json", "/etc/mailproxy/proxy.json", "/srv/a.json")]
    [InlineData("/srv/a.json", "", "/srv/a.json")]
    [InlineData(null, "/srv/mailproxy-dev/proxy.json /etc/mailproxy/proxy.json", "/srv/mailproxy-dev/proxy.json")]
    [InlineData("", "/etc/mailproxy/proxy.json", "/etc/mailproxy/proxy.json")]
    [InlineData(null, "", null)]
    public void The_variable_comes_first_then_a_running_dev_then_the_systems(string? variable, string there, string? expected)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "paths are others there");
        Assert.Equal(expected, DefaultFile.Find(variable, "/srv", path => there.Split(' ').Contains(path)).Path);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task A_command_that_changes_something_prints_which_file_it_uses()
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(
            folder.File("proxy.json"), """{ "Directory": { "File": { "Path": "users.json" } } }""", TestContext.Current.CancellationToken);
        string[] byVariable = ["env", $"MAILPROXY_CONFIG={folder.File("proxy.json")}"];
        await using var add = MailProxyProcess.StartWithin([.. byVariable, "sh", "-c", "echo secret | \"$@\"", "sh"], "user", "add", "alice@example.org");
        Assert.True(await add.ExitAsync() == 0, add.Output);
        Assert.Contains($"Configuration: {folder.File("proxy.json")}", add.Output, StringComparison.Ordinal);
        await using var check = MailProxyProcess.StartWithin(byVariable, "check");
        Assert.Equal(1, await check.ExitAsync());
        Assert.Contains($"{folder.File("proxy.json")}: ", check.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Configuration: ", check.Output, StringComparison.Ordinal);
    }
}
