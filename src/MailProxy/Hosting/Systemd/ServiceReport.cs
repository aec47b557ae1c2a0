using Microsoft.Extensions.Hosting.Systemd;

namespace MailProxy.Hosting.Systemd;

/// <summary>Tells systemd that a node is ready, how it is, and that it does not hang (sd_notify(3)). Without systemd, this class does nothing.</summary>
internal sealed class ServiceReport : IAsyncDisposable
{
    // The shortest WatchdogSec that makes sense is several times longer.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // systemd ignores messages of more than 4,096 octets, and a character has up to four.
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

    // A line end would begin another message, and the text can have names from files.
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
