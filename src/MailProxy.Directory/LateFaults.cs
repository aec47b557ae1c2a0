namespace MailProxy.Directory;

internal static class LateFaults
{
    /// <summary>For a task that nobody may wait for any more. If it fails later, .NET does not report an unobserved task exception.</summary>
    public static void IgnoreLateFault(this Task task) =>
        _ = task.ContinueWith(static late => _ = late.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
}
