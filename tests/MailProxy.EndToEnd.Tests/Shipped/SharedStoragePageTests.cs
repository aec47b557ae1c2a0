using System.Text;
using MailProxy.EndToEnd.Tests.Rig;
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
        ForeignProgram.Require("consul", "curl", "ip");
        Assert.SkipUnless(await PageDovecot.IsPossibleAsync(), "the test mounts a file system: that takes root, and mounts of one's own");
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("mail-storage.json"), Assert.Single(PageBlock.Read(Page, "Check the mount")).Text);
        var script = $$"""
            set -eu
            ip link set lo up
            consul agent -dev -bind 127.0.0.1 -hcl 'disable_update_check = true' -config-file {{folder.File("mail-storage.json")}} >&2 &
            # Consul and its file may lie below /var, so it starts before that is hidden.
            until curl -s --noproxy '*' http://127.0.0.1:8500/v1/status/leader; do sleep 0.2; done
            mount -t tmpfs tmpfs /var && mkdir /var/vmail
            until curl -s --noproxy '*' http://127.0.0.1:8500/v1/health/state/critical | grep 'is not a mountpoint'; do sleep 0.2; done
            mount -t tmpfs tmpfs /var/vmail
            until curl -s --noproxy '*' http://127.0.0.1:8500/v1/health/state/passing | grep 'is a mountpoint'; do sleep 0.2; done
            """;
        var result = await ForeignProgram.RunAsync(
            "unshare", ["--mount", "--net", "--pid", "--fork", "--kill-child", "env", "LC_ALL=C", "bash", "-c", script], patience: TimeSpan.FromMinutes(2));
        Assert.Contains("/var/vmail is a mountpoint", result.Expect(0).Output, StringComparison.Ordinal);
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
            "sh", ["-c", $"cd {folder.Path}; for text in *.text; do install $text ${{text%.text}}; done; PATH={folder.Path}:$PATH; {command}", "sh", user]);
    }
}
