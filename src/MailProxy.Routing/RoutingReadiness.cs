namespace MailProxy.Routing;

/// <summary>
/// Waits for the routes that a command needs. If the routes take long to load, the reason is printed, so that the operator knows why the command waits.
/// </summary>
public static class RoutingReadiness
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(2);

    /// <summary>Returns true if the routes are loaded within two seconds. A healthy Consul agent needs less time than that.</summary>
    public static async Task<bool> IsSoonReadyAsync(IRoutingSource routing, TimeProvider time, CancellationToken stop)
    {
        try
        {
            await routing.ReadyAsync(stop).WaitAsync(Soon, time, stop);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <param name="routing">The source of the routes, which must have been started.</param>
    /// <param name="limit">The longest time to wait, which must be more than two seconds.</param>
    /// <param name="tell">Receives a line that tells the operator the reason for a long wait.</param>
    /// <exception cref="TimeoutException">No routes were loaded within the limit.</exception>
    public static async Task WaitAsync(IRoutingSource routing, TimeSpan limit, TextWriter tell, TimeProvider time, CancellationToken stop)
    {
        if (!await IsSoonReadyAsync(routing, time, stop))
        {
            await tell.WriteLineAsync(
                $"No routes yet: {(routing.Problems is [var first, ..] ? first : "Consul has not answered")}. Trying again, for {limit.TotalSeconds:0} s in all.");
            await WaitAsync(routing.ReadyAsync(stop), () => routing is RoutingService { IsLoading: true }, limit - Soon, time, stop);
        }
    }

    /// <summary>Waits until the limit, and beyond it as long as Consul is sending the routes.</summary>
    internal static async Task WaitAsync(Task ready, Func<bool> isLoading, TimeSpan limit, TimeProvider time, CancellationToken stop)
    {
        await ready.WaitAsync(limit, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!ready.IsCompleted && !stop.IsCancellationRequested && isLoading())
        {
            await ready.WaitAsync(Soon, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await ready.WaitAsync(TimeSpan.Zero, time, stop);
    }
}
