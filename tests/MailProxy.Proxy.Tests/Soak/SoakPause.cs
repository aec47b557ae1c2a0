namespace MailProxy.Proxy.Tests.Soak;

/// <summary>Random pauses of clients and stores. They are never used to wait for an event.</summary>
internal static class SoakPause
{
    public static async Task OfAsync(int milliseconds, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(Math.Max(milliseconds, 1)));
        await timer.WaitForNextTickAsync(cancellationToken);
    }
}
