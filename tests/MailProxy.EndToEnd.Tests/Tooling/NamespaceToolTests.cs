using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.EndToEnd.Tests.Shipped;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Tooling;

/// <summary>Tests the guard that keeps the rigs off the host. The guarded command only prints a word.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class NamespaceToolTests
{
    private const int Refused = 125;

    // "apart" has a network of its own, and "beside" has none. Both end with the script.
    private const string TwoProcesses = """
        exec 3< <(exec "$0" new --net -- sh -c 'echo $$ $OWN_NAMESPACES; exec sleep 600')
        read -r apart claim <&3
        sleep 600 &
        beside=$!
        trap 'kill $apart $beside' EXIT
        """;

    [Theory]
    [InlineData("enter $apart $apart --net -- echo ran", 0)]
    [InlineData("enter $$ $apart --net -- echo ran", 0)]
    [InlineData("enter $beside $apart --net -- echo ran", Refused)]
    [InlineData("enter 1 $apart --net -- echo ran", Refused)]
    [InlineData("enter $$ $beside --net -- echo ran", Refused)]
    [InlineData("enter $$ $apart --all -- echo ran", Refused)]
    [InlineData("enter $$ $apart --net --uts -- echo ran", Refused)]
    [InlineData("enter $$ '' --net -- echo ran", Refused)]
    [InlineData("enter $$ $apart -- echo ran", Refused)]
    public async Task Only_a_rigs_own_process_with_its_own_namespaces_is_entered(string arguments, int exitCode)
    {
        var result = await RunAsync($"{TwoProcesses}\n\"$0\" {arguments}");

        result.Expect(exitCode);
        Assert.Equal(exitCode == 0 ? "ran\n" : "", result.Output);
    }

    [Theory]
    [InlineData("""  "$0" new --net --mount -- "$0" is-own --net --mount  """, 0)]
    [InlineData("""  "$0" new --net -- "$0" is-own --net --mount  """, 1)]
    [InlineData("""  "$0" is-own --net  """, 1)]
    [InlineData("""  OWN_NAMESPACES=$claim "$0" is-own --net  """, 1)]
    public async Task A_namespace_is_the_rigs_own_only_if_the_tool_has_made_it(string script, int exitCode) =>
        (await RunAsync($"{TwoProcesses}\n{script}")).Expect(exitCode);

    [Fact]
    public async Task Nothing_runs_if_unshare_makes_no_namespace()
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("unshare"), "#!/bin/sh\nshift\nexec \"$@\"\n");

        var result = await RunAsync($"chmod +x '{folder.File("unshare")}'; PATH='{folder.Path}':$PATH \"$0\" new --mount -- echo ran");

        result.Expect(Refused);
        Assert.Empty(result.Output);
    }

    private static async Task<ProgramResult> RunAsync(string script)
    {
        ForeignProgram.Require("unshare", "nsenter", "ip");
        var probe = await ForeignProgram.RunAsync("unshare", ["--net", "--mount", "true"]);
        Assert.SkipUnless(probe.ExitCode == 0, "needs the right to make namespaces");
        return await ForeignProgram.RunAsync("bash", ["-c", $"unset OWN_NAMESPACES\n{script}", ShippedFile.Path("tests", "tools", "namespace")]);
    }
}
