using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>What dpkg does with the package, from the first installation to the purge.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class PackageLifeTests
{
    [Fact]
    public async Task The_package_is_installed_upgraded_with_live_sessions_removed_and_purged()
    {
        await using var node = await ServingMachine.StartAsync();
        var configuration = await node.RunAsync("cat /etc/mailproxy/proxy.json");
        await using (var session = await node.LogInAsync())
        {
            await session.SendLineAsync("b APPEND INBOX {15+}\r\nSubject: kept\r\n");
            await session.ExpectUntilAsync("b OK *");
            await node.RunAsync("dpkg --install /mnt/mailproxy.deb");
            await session.ExpectUntilAsync("\\* BYE *");
        }

        await using (var session = await node.LogInAsync())
        {
            await session.SendLineAsync("b STATUS INBOX (MESSAGES)");
            await session.ExpectUntilAsync("\\* STATUS *(MESSAGES 1)");
        }

        // Pretend that the installed package is a later version, with a mail layout that this package does not know.
        var before = await node.RunAsync("echo 99 > /usr/share/mailproxy/store-layout; systemctl show -P MainPID mailproxy-store");
        Assert.Contains(
            "keeps mail in layout 99", (await node.Machine.TryAsync("dpkg --install /mnt/mailproxy.deb")).Expect(1).Output, StringComparison.Ordinal);
        Assert.Equal(before, await node.RunAsync("systemctl show -P MainPID mailproxy-store"));

        await node.RunAsync("dpkg --remove mailproxy; test ! -e /opt/mailproxy");
        Assert.Equal("", await node.RunAsync("pgrep -u mailproxy || true"));
        await node.RunAsync("dpkg --install /mnt/mailproxy.deb");
        Assert.Equal(configuration, await node.RunAsync("cat /etc/mailproxy/proxy.json"));
        await (await node.LogInAsync()).DisposeAsync();

        Assert.Contains("The mail in /var/lib/mailproxy was kept", await node.RunAsync("dpkg --purge mailproxy"), StringComparison.Ordinal);
        await node.RunAsync("test ! -e /etc/mailproxy; grep -rq 'Subject: kept' /var/lib/mailproxy/heap");
        Assert.Equal("", await node.RunAsync("pgrep -u mailproxy || true; find /etc/systemd -name 'mailproxy*'"));
    }

    [Fact]
    public async Task A_store_with_the_engine_hashed_may_go_back_to_a_package_that_knows_only_its_layout()
    {
        await using var node = await ServingMachine.StartAsync();
        Assert.Equal("3", await node.RunAsync("cat /usr/share/mailproxy/store-layout-hashed"));
        await node.RunAsync("""
            systemctl stop mailproxy-store
            echo 99 > /usr/share/mailproxy/store-layout
            runuser -u mailproxy -- mailproxy store convert hashed --config /etc/mailproxy/store.json
            dpkg --install /mnt/mailproxy.deb
            """);
    }

    [Fact]
    public async Task The_package_starts_nothing_and_has_a_manual_and_completion()
    {
        ForeignProgram.Require("man");
        await using var machine = await Machine.StartAsync("--private-network");
        Assert.Contains("To set it up, run: mailproxy init", await machine.RunAsync("dpkg --install /mnt/mailproxy.deb"), StringComparison.Ordinal);
        Assert.Equal("inactive", await machine.RunAsync("systemctl is-active mailproxy-proxy || true"));
        Assert.Equal("root:mailproxy 750\nroot:mailproxy 640", await machine.RunAsync("stat -c '%U:%G %a' /etc/mailproxy{,/proxy.json}"));
        Assert.InRange(long.Parse(await machine.RunAsync("dpkg-query -W -f '${Installed-Size}' mailproxy"), null) * 1024, 50_000_000, 160_000_000);
        Assert.InRange(new FileInfo(await BuiltPackage.FileAsync()).Length, 20_000_000, 65_000_000);

        // Read the man page from the package, because some systems configure dpkg not to install man pages.
        var manual = await machine.RunAsync(
            "dpkg-deb --fsys-tarfile /mnt/mailproxy.deb | tar -xO ./usr/share/man/man1/mailproxy.1.gz | zcat | MANWIDTH=200 man --warnings -l -");
        Assert.DoesNotContain("warning:", manual, StringComparison.Ordinal);
        Assert.All(
            ["mailproxy user why", "mailproxy proxies drain", "--deadline", "--trust-store"], text => Assert.Contains(text, manual, StringComparison.Ordinal));

        foreach (var (typed, completed) in new[] { ("pro", "proxies proxy"), ("user w", "why"), ("proxies drain a --de", "--deadline --detach") })
        {
            Assert.Equal(completed, await machine.RunAsync($$"""
                . /usr/share/bash-completion/completions/mailproxy
                COMP_LINE='mailproxy {{typed}}'; COMP_POINT=${#COMP_LINE} COMP_WORDS=($COMP_LINE); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                _mailproxy; echo "${COMPREPLY[@]}"
                """));
        }

        await machine.RunAsync("dpkg --purge mailproxy");
        Assert.Equal("", await machine.RunAsync("ls -d /{etc,opt,usr/share,var/lib,var/log,usr/bin}/mailproxy 2>/dev/null || true"));
    }
}
