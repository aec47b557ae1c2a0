using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>A proxy or store process that is killed and restarted with the same ports and folders.</summary>
internal sealed class ChaosNode(string name, string ready, params string[] arguments) : IAsyncDisposable
{
    // The start is retried, because another connection may briefly use one of the ports.
    private const int Attempts = 20;

    private readonly List<ChaosRun> _runs = [];
    private MailProxyProcess? _process;

    /// <summary>The node's name in the cluster.</summary>
    public string Name => name;

    /// <summary>All runs of the process so far.</summary>
    public IReadOnlyList<ChaosRun> Runs => _process is { } process ? [.. _runs, new ChaosRun(process.Output, null)] : [.. _runs];

    /// <summary>Starts the process, and waits until it is ready.</summary>
    public async Task StartAsync()
    {
        for (var attempt = 1; ; attempt++)
        {
            var process = MailProxyProcess.StartWithin(Programs.OwnSession, arguments);
            try
            {
                await process.SeeAsync(ready);
                _process = process;
                return;
            }
            catch (Exception exception) when (exception is InvalidOperationException or TimeoutException && attempt < Attempts)
            {
                await process.DisposeAsync();
                await Pace.PauseAsync(250);
            }
        }
    }

    /// <summary>Sends SIGSTOP.</summary>
    public void Freeze() => _process!.Freeze();

    /// <summary>Sends SIGCONT.</summary>
    public void Thaw() => _process!.Thaw();

    /// <summary>Sends SIGKILL.</summary>
    public async Task KillAsync()
    {
        var process = _process!;
        await process.KillAsync();
        _runs.Add(new ChaosRun(process.Output, ChaosClock.Now));
        _process = null;
        await process.DisposeAsync();
    }

    public ValueTask DisposeAsync() => _process?.DisposeAsync() ?? ValueTask.CompletedTask;
}
