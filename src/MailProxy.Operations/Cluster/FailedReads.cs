namespace MailProxy.Operations.Cluster;

/// <summary>For commands that answer with what they could find out, and name the rest.</summary>
internal static class FailedReads
{
    /// <summary>Waits for a read. Returns why it has failed, whatever the exception is, or null if it has not.</summary>
    /// <param name="stop">Ends the whole command. Any other cancellation is a timeout.</param>
    public static async Task<string?> ReasonOfAsync(Task reading, CancellationToken stop)
    {
        try
        {
            await reading;
            return null;
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            return exception is OperationCanceledException ? "no answer came in time" : exception.Message;
        }
    }
}
