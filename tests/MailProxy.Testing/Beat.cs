namespace MailProxy.Testing;

/// <summary>The pause between two checks when a test polls another process or service.</summary>
public static class Beat
{
    public static async Task WaitAsync(int milliseconds, CancellationToken cancellationToken = default)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(Math.Max(milliseconds, 1)));
        await timer.WaitForNextTickAsync(cancellationToken);
    }
}
