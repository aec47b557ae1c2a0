using System.Net.Sockets;
using Microsoft.Extensions.Hosting.Systemd;

namespace MailProxy.Nodes.Systemd;

/// <summary>Tells systemd when a node is ready, and sends status and watchdog messages (sd_notify(3)). Without systemd, this class does nothing.</summary>
public sealed class ServiceReport : IAsyncDisposable
{
    // The time between two watchdog messages. Any sensible WatchdogSec is several times longer.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The maximum length of the status in characters. systemd ignores messages of more than 4,096 octets, and a character takes up to four octets.
    private const int LongestStatus = 1_000;

    private readonly SystemdNotifier _notifier = new();
    private readonly CancellationTokenSource _end = new();
    private Task _reporting = Task.CompletedTask;

    public void Starting() => Send("STATUS=Starting. If this takes long, the journal says what the node waits for.");

    public void Ready(INode node, TimeProvider time)
    {
        if (_notifier.IsEnabled)
        {
            Send($"READY=1\n{StatusOf(node)}");
            _reporting = ReportAsync(node, time);
        }
    }

    public void Stopping() => Send("STOPPING=1");

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    // The status may contain names that were read from files. Control characters are replaced, because a line feed would begin another message.
    private static string StatusOf(INode node) => "STATUS=" + string.Concat(node.Status.Take(LongestStatus).Select(letter => char.IsControl(letter) ? ' ' : letter));

    private async Task ReportAsync(INode node, TimeProvider time)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(_end.Token))
        {
            // While a thread of the node hangs, no message is sent, and systemd's watchdog restarts the node.
            await node.PingAsync().WaitAsync(_end.Token);
            Send($"WATCHDOG=1\n{StatusOf(node)}");
        }
    }

    private void Send(string message)
    {
        try
        {
            _notifier.Notify(new ServiceState(message));
        }
        catch (SocketException)
        {
            // systemd is being upgraded, or the process has no free descriptor. The next message comes in a second.
        }
    }
}
