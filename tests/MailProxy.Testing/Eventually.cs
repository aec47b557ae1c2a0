using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace MailProxy.Testing;

/// <summary>Waits for what another thread or process does, if there is no task to await.</summary>
public static class Eventually
{
    // Long enough for a busy machine. Only a test that fails waits so long.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Returns when the condition holds. Throws a <see cref="TimeoutException"/> that quotes the condition if it does not hold in time.</summary>
    /// <param name="explain">More text for the failure, such as a log.</param>
    /// <param name="between">Runs after each check that failed. It may advance a fake clock, or throw if waiting is in vain.</param>
    /// <param name="within">The deadline, in real time. Default: two minutes.</param>
    public static async Task TrueAsync(
        Func<Task<bool>> holds, Func<string?>? explain = null, Action? between = null, int everyMilliseconds = 20, TimeSpan? within = null,
        [CallerArgumentExpression(nameof(holds))] string condition = "")
    {
        var began = Stopwatch.GetTimestamp();
        while (!await holds())
        {
            if (Stopwatch.GetElapsedTime(began) > (within ?? Patience))
            {
                throw new TimeoutException($"Not true within {within ?? Patience}: {condition}\n{explain?.Invoke()}");
            }

            between?.Invoke();
            await Pace.PauseAsync(everyMilliseconds);
        }
    }

    /// <summary>The same for a condition that needs no await.</summary>
    public static Task TrueAsync(
        Func<bool> holds, Func<string?>? explain = null, Action? between = null, int everyMilliseconds = 5, TimeSpan? within = null,
        [CallerArgumentExpression(nameof(holds))] string condition = "") =>
        TrueAsync(() => Task.FromResult(holds()), explain, between, everyMilliseconds, within, condition);

    /// <summary>A condition to wait for: a connection to this address succeeds.</summary>
    public static async Task<bool> AcceptsAsync(EndPoint address)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(address);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
