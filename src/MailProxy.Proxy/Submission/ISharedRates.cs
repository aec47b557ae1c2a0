namespace MailProxy.Proxy.Submission;

/// <summary>Counts how much each user sends through all nodes. If the shared counter fails, the method does not throw and does not wait long.</summary>
public interface ISharedRates
{
    /// <summary>
    /// Counts one event. Returns false, and does not count the event, if the hourly limit is reached. Returns null if the shared counter does not answer. The
    /// node's own count then decides.
    /// </summary>
    ValueTask<bool?> TakeAsync(SubmissionCount what, string user, int limit);
}
