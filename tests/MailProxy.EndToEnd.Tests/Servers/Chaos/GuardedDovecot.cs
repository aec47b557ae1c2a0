using System.Diagnostics;
using System.Globalization;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Moves.Chaos;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>
/// A Dovecot that restarts whenever it exits. If it is fenced (cut off from the storage), it waits until the fence is lifted. It has its own process group.
/// </summary>
internal sealed class GuardedDovecot(string name, DovecotOptions options, ChaosJournal journal) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<ChaosRun> _runs = [];
    private readonly List<OpenConnections> _freezes = [];
    private readonly Lock _lock = new();
    private Task _guarding = Task.CompletedTask;
    private WatchedProcess? _process;
    private double? _killed;
    private double _startNotBefore;

    /// <summary>The name of its node in Consul.</summary>
    public string Name => name;

    public DovecotOptions Options => options;

    /// <summary>All runs of the server so far.</summary>
    public IReadOnlyList<ChaosRun> Runs
    {
        get
        {
            lock (_lock)
            {
                return _process is { } process ? [.. _runs, new ChaosRun(process.Output, null)] : [.. _runs];
            }
        }
    }

    public IReadOnlyList<OpenConnections> Freezes => _freezes;

    public bool IsRunning
    {
        get
        {
            lock (_lock)
            {
                return _process is not null;
            }
        }
    }

    /// <summary>Starts the server, and keeps restarting it.</summary>
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(options.Path("start"), ServerFence.Start(options.Folder));
        _guarding = GuardAsync();
        await WaitAsync();
    }

    /// <summary>Waits until the server is running.</summary>
    public async Task WaitAsync()
    {
        while (!IsRunning)
        {
            if (_guarding.IsFaulted)
            {
                await _guarding;
            }

            await Pace.PauseAsync(50);
        }
    }

    /// <summary>Sends SIGKILL to all its processes. The server restarts after <paramref name="pause"/> milliseconds.</summary>
    public void Kill(int pause)
    {
        _startNotBefore = ChaosClock.Now + (pause / 1000.0);
        Signal(Signals.Kill);
    }

    /// <summary>
    /// Sends SIGSTOP to all its processes except the log process. The log process adds the timestamps. If it were frozen too, a session that ended just before
    /// the freeze would be logged as ending after the freeze.
    /// </summary>
    public void Freeze()
    {
        Signal(Signals.Stop);
        var at = ChaosClock.Now;
        lock (_lock)
        {
            if (_process is not null)
            {
                using var thaw = Process.Start("pkill", ["-CONT", "-g", _process.Id.ToString(CultureInfo.InvariantCulture), "-f", "^dovecot/log"]);
                thaw.WaitForExit();
                _freezes.Add(OpenConnections.Look(at));
            }
        }
    }

    /// <summary>Sets how many seconds it takes to fence this server, to simulate powering off a machine. A frozen server may wake up in that time.</summary>
    public void SlowFence(int seconds) => File.WriteAllText(options.Path("delay"), string.Create(CultureInfo.InvariantCulture, $"{seconds}\n"));

    /// <summary>Sends SIGCONT. This has no effect if the fence has killed the server in the meantime.</summary>
    public void Thaw() => Signal(Signals.Continue);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Signal(Signals.Kill);
        await _guarding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task GuardAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            if (_startNotBefore > ChaosClock.Now)
            {
                await Pace.PauseAsync(50);
                continue;
            }

            var began = ChaosClock.Now;
            await using var server = new DovecotServer(options) { Within = ["setsid", "sh", options.Path("start")] };
            try
            {
                await server.StartAsync();
            }
            catch (InvalidOperationException)
                when (server.Process.Output.Contains(ServerFence.Refusal, StringComparison.Ordinal) || FencesSince(began).Any())
            {
                // The server was fenced before it started, or the fence killed it while it was starting.
                File.Delete(options.Path("pid"));
                await Pace.PauseAsync(100);
                continue;
            }

            var process = server.Process;
            lock (_lock)
            {
                (_process, _killed) = (process, null);
            }

            journal.Note("", $"{name} serves");
            await process.ExitAsync(Timeout.InfiniteTimeSpan);
            File.Delete(options.Path("pid"));
            lock (_lock)
            {
                _runs.Add(new ChaosRun(process.Output, FencesSince(began).Append(_killed ?? ChaosClock.Now).Min()));
                _process = null;
            }
        }
    }

    private IEnumerable<double> FencesSince(double began) => ServerFence.TimesIn(options.Folder).Select(ChaosClock.OfUnixTime).Where(time => time > began);

    private void Signal(int number)
    {
        lock (_lock)
        {
            if (_process is null)
            {
                return;
            }

            // Record the time before the signal is sent. The server was certainly alive until then.
            _killed ??= number == Signals.Kill ? ChaosClock.Now : null;

            // Ignore errors, because the processes may have just exited.
            Signals.TrySend(-_process.Id, number);
        }
    }
}
