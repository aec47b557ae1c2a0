using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>The units of deploy/systemd, run by a real systemd.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class SystemdTests
{
    private const string Status = "systemctl show -P StatusText mailproxy-proxy";

    // A command waits for a proxy as long as for a probe, by default 5 s. A starved proxy's first answer takes longer.
    private const string Patiently = "--set Stores:Health:ProbeTimeout=00:01:00";

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task Systemd_knows_when_a_node_is_ready_reloads_it_and_restarts_it_when_it_hangs()
    {
        await using var node = await ServingMachine.StartAsync();
        var machine = node.Machine;
        await using (var session = await node.LogInAsync())
        {
            await machine.WaitAsync($"{Status} | grep -qx '1 sessions'");
            await node.RunAsync("""sed -i 's/"Format": "console"/"Format": "json"/' /etc/mailproxy/proxy.json; systemctl reload mailproxy-proxy""");
            await machine.WaitAsync($"{Status} | grep -q 'these changes need a restart: Log:Format'");
            (await machine.TryAsync("sed -i s/Format/Formt/ /etc/mailproxy/proxy.json; systemctl reload mailproxy-proxy")).Expect(1);
            await node.RunAsync("sed -i s/Formt/Format/ /etc/mailproxy/proxy.json; systemctl reload mailproxy-proxy");
            await session.SendLineAsync("b NOOP");
            await session.ExpectUntilAsync("b OK *");
        }

        foreach (var unit in new[] { "mailproxy-proxy", "mailproxy-store" })
        {
            var exposure = Regex.Match(await node.RunAsync($"systemd-analyze security {unit}"), @"Overall exposure level for \S+ ([\d.]+)").Groups[1].Value;
            Assert.InRange(double.Parse(exposure, CultureInfo.InvariantCulture), 0.1, 1.9);
            var first = await node.RunAsync($"systemctl show -P WatchdogTimestampMonotonic {unit}");
            await machine.WaitAsync($"[ $(systemctl show -P WatchdogTimestampMonotonic {unit}) != {first} ]");
        }

        // Shorten the watchdog's timeout, so that the test need not wait a minute.
        await node.RunAsync($$"""
            {{DropIn("service", "[Service]\\nWatchdogSec=5\\nWatchdogSignal=SIGKILL")}}
            systemctl restart mailproxy-proxy
            kill -STOP $(systemctl show -P MainPID mailproxy-proxy)
            """);
        await machine.WaitAsync("[ $(systemctl show -P NRestarts mailproxy-proxy) -gt 0 ] && systemctl -q is-active mailproxy-proxy");
        Assert.Contains("Watchdog timeout", await node.RunAsync("journalctl -u mailproxy-proxy"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_the_socket_unit_a_restart_and_an_upgrade_lose_no_login()
    {
        await using var node = await ServingMachine.StartAsync();
        await node.RunAsync($$"""
            sed -i 's/"Log":/"Authentication": { "ClearText": "loopback" }, &/' /etc/mailproxy/proxy.json
            {{DropIn("socket", $"[Socket]\\nListenStream=\\nListenStream=0.0.0.0:{node.Port(143)}")}}
            systemctl stop mailproxy-proxy
            systemctl enable --now mailproxy-proxy.socket
            """);

        await using var load = new UpgradeLoad(node.Port(143), ["alice@example.org"]);
        foreach (var command in new[] { "systemctl restart mailproxy-proxy", "dpkg --install /mnt/mailproxy.deb" })
        {
            await load.SeeAsync(40);
            await node.RunAsync(command);
        }

        await load.SeeAsync(40);
        Assert.Empty(load.Faults);
        Assert.InRange(load.Goodbyes, 2, int.MaxValue);
    }

    [Fact]
    public async Task A_key_that_only_root_can_read_comes_as_a_credential_and_a_socket_without_a_listener_is_an_error()
    {
        await using var node = await ServingMachine.StartAsync();
        (await node.Machine.TryAsync("chown root:root /etc/mailproxy/tls.key; systemctl reload mailproxy-proxy")).Expect(1);
        (await node.Machine.TryAsync("systemctl restart mailproxy-proxy")).Expect(1);
        await node.RunAsync($"""
            {DropIn("service", "[Service]\\nLoadCredential=tls.key:/etc/mailproxy/tls.key")}
            systemctl restart mailproxy-proxy
            systemctl reload mailproxy-proxy
            mailproxy user why alice@example.org {Patiently}
            """);
        await (await node.LogInAsync()).DisposeAsync();

        var unused = Testing.HeldPort.Take();
        await node.RunAsync($"""
            {DropIn("socket", $"[Socket]\\nListenStream=\\nListenStream=127.0.0.1:{unused}")}
            systemctl stop mailproxy-proxy
            systemctl start mailproxy-proxy.socket
            """);
        (await node.Machine.TryAsync("systemctl start mailproxy-proxy")).Expect(1);
        await node.Machine.WaitAsync($"journalctl -u mailproxy-proxy | grep -q 'systemd listens on 127.0.0.1:{unused}, but no listener'");

        // The machine does not have this address yet.
        await node.RunAsync($"""
            systemctl stop mailproxy-proxy.socket mailproxy-proxy
            {DropIn("socket", $"[Socket]\\nListenStream=\\nListenStream=192.0.2.8:{unused}")}
            systemctl start mailproxy-proxy.socket
            """);
    }

    private static string DropIn(string kind, string text) =>
        $"printf '{text}\\n' | install -D -m 644 /dev/stdin /etc/systemd/system/mailproxy-proxy.{kind}.d/test.conf; systemctl daemon-reload";
}
