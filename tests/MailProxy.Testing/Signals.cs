using System.Runtime.InteropServices;

namespace MailProxy.Testing;

/// <summary>Sends signals to processes that a test has started.</summary>
public static class Signals
{
    public const int HangUp = 1;
    public const int Interrupt = 2;
    public const int Quit = 3;
    public const int Kill = 9;
    public const int Terminate = 15;
    public const int Continue = 18;
    public const int Stop = 19;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Returns false if the process does not exist. A negative id names a process group.</summary>
    public static bool TrySend(int process, int signal) => SendSignal(process, signal) == 0;

    public static void Send(int process, int signal)
    {
        if (!TrySend(process, signal))
        {
            throw new InvalidOperationException($"Signal {signal} did not reach process {process}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>
    /// Sends SIGSTOP, and waits until all threads have stopped (Linux). The signal takes effect only when one of the threads gets the CPU and handles it. Until
    /// then, the other threads still answer requests.
    /// </summary>
    public static void Freeze(int process)
    {
        Send(process, Stop);
        if (!SpinWait.SpinUntil(() => ProcessState.HasStopped(process), Patience))
        {
            throw new TimeoutException($"Process {process} does not stop.");
        }
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int process, int signal);
}
