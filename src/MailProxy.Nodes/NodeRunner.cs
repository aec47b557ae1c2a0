using System.Runtime.InteropServices;
using MailProxy.Nodes.Systemd;

namespace MailProxy.Nodes;

/// <summary>
/// Runs a node until it gets SIGINT or SIGTERM. After SIGHUP the node reads its configuration again. If the node cannot start, the program prints one clear
/// message and exits with 1.
/// </summary>
public static class NodeRunner
{
    /// <param name="end">When this task completes, the node stops, as after a signal. Null if only signals stop the node.</param>
    public static async Task<int> RunAsync<TConfig>(Func<TConfig> load, Func<TConfig, CancellationToken, Task<INode>> start, Task? end = null)
    {
        using var stop = new CancellationTokenSource();
        var stopAsked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        INode? running = null;
        var isReloadDue = false;
        using var hangUp = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnHangUp);
        try
        {
            await using var systemd = new ServiceReport();
            systemd.Starting();
            await using var node = await start(load(), stop.Token);
            systemd.Ready(node, TimeProvider.System);
            Interlocked.Exchange(ref running, node);
            ReloadIfDue();
            await Task.WhenAny(stopAsked.Task, node.Failed, end ?? node.Failed);
            systemd.Stopping();
            await node.StopAsync();
            return stopAsked.Task.IsCompleted || end?.IsCompleted == true ? 0 : 1;
        }
        catch (Exception exception) when (StartFailure.Explain(exception) is { } sentence)
        {
            Console.Error.WriteLine(sentence);
            return 1;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The signal came before the node had started.
            return 0;
        }

        void OnSignal(PosixSignalContext context)
        {
            // After the first signal, the node ends its sessions before it stops. A second signal ends the process at once.
            context.Cancel = stopAsked.TrySetResult();
            stop.Cancel();
        }

        void OnHangUp(PosixSignalContext context)
        {
            // By default, SIGHUP would end the process.
            context.Cancel = true;
            Interlocked.Exchange(ref isReloadDue, true);
            ReloadIfDue();
        }

        // If SIGHUP comes while the node is starting, the node may have read its files already. It therefore reads them again after the start.
        void ReloadIfDue()
        {
            if (Volatile.Read(ref running) is { } node && Interlocked.Exchange(ref isReloadDue, false))
            {
                node.Reload();
            }
        }
    }
}
