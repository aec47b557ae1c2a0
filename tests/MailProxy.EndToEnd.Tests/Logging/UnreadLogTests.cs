using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Logging;

/// <summary>A node whose standard output is a blocked pipe, a closed pipe, or a file on a full disk.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class UnreadLogTests : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TempDirectory _folder = new();
    private Process? _node;

    public async ValueTask DisposeAsync()
    {
        if (_node is not null)
        {
            await _node.KillTreeAsync();
            _node.Dispose();
        }

        _folder.Dispose();
    }

    [Fact]
    public async Task Mail_goes_on_though_nobody_reads_the_log_and_a_signal_ends_the_node()
    {
        await using var store = new GreetingStore { Answers = true };
        var port = HeldPort.Take();
        var node = await StartAsync(store.Port, port, "exec \"$@\"");

        // A pipe holds 64 kB. The log lines of about 250 sessions fill it at the default log level. At Debug, far fewer sessions fill it.
        for (var login = 0; login < 300; login++)
        {
            Assert.StartsWith("a OK", await LogInAsync(port), StringComparison.Ordinal);
        }

        Signals.Send(node.Id, Signals.Terminate);
        await node.WaitForExitAsync().WaitAsync(Patience);
        Assert.Equal(0, node.ExitCode);
    }

    [Theory]
    [InlineData("exec \"$@\" >/dev/full")]
    [InlineData("exec \"$@\" > >(exec true)")]
    public async Task Mail_goes_on_though_the_log_cannot_be_written(string command)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "/dev/full is Linux's");
        await using var store = new GreetingStore { Answers = true };
        var port = HeldPort.Take();
        var node = await StartAsync(store.Port, port, command);
        Assert.StartsWith("a OK", await LogInAsync(port), StringComparison.Ordinal);
        Signals.Send(node.Id, Signals.Terminate);
        await node.WaitForExitAsync().WaitAsync(Patience);
        Assert.Equal(0, node.ExitCode);
    }

    [Fact]
    public async Task A_start_error_is_printed_with_the_log_lines_before_it()
    {
        await using var store = new GreetingStore();
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var configuration = await SmallProxy.ConfigureAsync(_folder, "portable", store.Port);
        await File.WriteAllBytesAsync(_folder.File("ticket.key"), new byte[80], TestContext.Current.CancellationToken);
        await using var node = MailProxyProcess.Start(
            "proxy", "--config", configuration, "--set", $"Listeners:0:Port={((IPEndPoint)taken.LocalEndpoint).Port}", "--set",
            $"Tls:TicketKeys={_folder.File("ticket.key")}");
        Assert.Equal(1, await node.ExitAsync());
        Assert.Contains("another program uses this port", node.Output, StringComparison.Ordinal);
        Assert.Contains("Tls:TicketKeys is not used", node.Output, StringComparison.Ordinal);
    }

    // Unless the command redirects standard output, the output goes into a pipe that this test never reads.
    private async Task<Process> StartAsync(int storePort, int port, string command)
    {
        var configuration = await SmallProxy.ConfigureAsync(_folder, "auto", storePort);
        var start = new ProcessStartInfo(
            "bash",
            [
                "-c", command, "bash", .. MailProxyProcess.Command, "proxy",
                "--config", configuration, "--set", $"Listeners:0:Port={port}", "--set", "Log:Level=debug", "--set", "Rehearsal=00:00:00",
            ])
        { RedirectStandardOutput = true };
        _node = Process.Start(start)!;

        // The log is not read, so poll the port to find out when the node listens.
        (await ForeignProgram.RunAsync(
            "bash", ["-c", "until (exec 3<>/dev/tcp/127.0.0.1/$0) 2>/dev/null; do sleep 0.1; done", port.ToString(CultureInfo.InvariantCulture)])).Expect(0);
        return _node;
    }

    private static async Task<string?> LogInAsync(int port)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port);
        using var reader = new StreamReader(client.GetStream());
        await reader.ReadLineAsync().WaitAsync(Patience);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes("a LOGIN alice@example.org secret\r\n"));
        return await reader.ReadLineAsync().WaitAsync(Patience);
    }
}
