using System.Text;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>Runs the scripts of docs/shared-storage.md.</summary>
public sealed class SharedStoragePageTests
{
    private const string Page = "shared-storage.md";

    [Theory]
    [InlineData("o'brien@example.org")]
    [InlineData("\"a b\"@example.org")]
    [InlineData("a;echo x@example.org")]
    [InlineData("$(echo x)`echo y`$HOME@example.org")]
    [InlineData("a\\n%s|b&c@example.org")]
    [InlineData("-x@example.org")]
    [InlineData("jörg@example.org")]
    public async Task Doveadm_gets_any_name_as_it_was_typed(string user)
    {
        var result = (await RunDoveadmAsync("""routed-doveadm mailbox status -u "$1" messages 'Sent Items'""", user)).Expect(0);
        Assert.Equal($"at mail-2\n[mailbox][status][-u][{user}][messages][Sent Items]", Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(result.Output)).Trim());
    }

    [Theory]
    [InlineData("", 64)]
    [InlineData("*@example.org", 64)]
    [InlineData("a?@example.org", 64)]
    [InlineData("unknown@example.org", 1)]
    public async Task Doveadm_does_not_run_without_one_user_who_has_a_server(string user, int exitCode) =>
        Assert.Equal("", (await RunDoveadmAsync("""routed-doveadm purge -u "$1" """, user)).Expect(exitCode).Output.Trim());

    [Fact]
    public async Task The_example_of_doveadm_works()
    {
        var result = (await RunDoveadmAsync(PageBlock.Read(Page, "Every day")[1].Text, "")).Expect(0);
        Assert.Contains("[-u][o'brien@example.org]", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Consul_finds_a_missing_mount_critical()
    {
        Assert.SkipWhen(ConsulProcess.Binary is null, "needs a real Consul");
        Assert.SkipUnless(await Namespaces.CanMountAsync(), "the test mounts a file system: that takes root, and mounts of one's own");
        using var folder = new TempDirectory();
        var token = Guid.NewGuid().ToString();
        var check = Assert.Single(PageBlock.Read(Page, "Check the mount")).With("AGENT-TOKEN", token);
        await File.WriteAllTextAsync(folder.File("mail-storage.json"), check.Text);
        await using var consul = new ConsulProcess(token, join: null)
        {
            Within = [.. Namespaces.New("--mount"), "env", "LC_ALL=C"],

            // By default, a check's new output reaches the catalog only after minutes, unless its state changes too.
            Arguments = ["-config-file", folder.File("mail-storage.json"), "-hcl", "check_update_interval = \"0s\""],
        };
        using var http = new HttpClient { DefaultRequestHeaders = { { "X-Consul-Token", token } } };

        // Consul and its file may lie below /var, so it starts before that is hidden.
        await consul.StartAsync();
        await ExpectAfterAsync("mount -t tmpfs tmpfs /var; mkdir /var/vmail", "critical", "/var/vmail is not a mountpoint");
        await ExpectAfterAsync("mount -t tmpfs tmpfs /var/vmail", "passing", "/var/vmail is a mountpoint");

        async Task ExpectAfterAsync(string commands, string state, string output)
        {
            (await ForeignProgram.RunAsync([.. Namespaces.Enter(consul.Id, consul.Id, "--mount"), "sh", "-ec", commands])).Expect(0);
            var checks = new Uri($"http://{consul.Options.Address}/v1/health/state/{state}");
            await Eventually.TrueAsync(
                async () => (await http.GetStringAsync(checks)).Contains(output, StringComparison.Ordinal),
                () => $"No check is {state} with '{output}'.",
                everyMilliseconds: 200);
        }
    }

    private static async Task<ProgramResult> RunDoveadmAsync(string command, string user)
    {
        using var folder = new TempDirectory();
        foreach (var (name, text) in new Dictionary<string, string>
        {
            ["routed-doveadm"] = PageBlock.Read(Page, "Every day")[0].Text,
            ["mailproxy"] = """[ "$1 $2 $3" = "route --server --" ] && [ $# = 4 ] && [ "$4" != unknown@example.org ] && echo mail-2""",

            // Like OpenSSH, this joins its arguments with spaces, and hands them to a shell.
            ["ssh"] = """[ "$1" != -- ] || shift; echo "at $1"; shift; exec sh -c "$*" """,
            ["doveadm"] = """printf '[%s]' "$@" """,
        })
        {
            await File.WriteAllTextAsync(folder.File(name + ".text"), text.StartsWith("#!", StringComparison.Ordinal) ? text : "#!/bin/sh\n" + text);
        }

        // A child process writes the programs. A file that this process has just written may still be open in another child, and then cannot be run.
        return await ForeignProgram.RunAsync(
            "sh", ["-c", $"cd {folder.Path} || exit; for text in *.text; do install $text ${{text%.text}}; done; PATH={folder.Path}:$PATH; {command}", "sh", user]);
    }
}
