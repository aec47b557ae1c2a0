namespace MailProxy.Proxy.Submission;

/// <summary>Counts how much each user sends through all nodes. If the shared counter fails, the methods do not throw and do not wait long.</summary>
public interface ISharedRates
{
    /// <summary>
    /// Counts one event, and returns the hour in which it counts, by the shared counter's clock. Returns 0, and does not count the event, if the hourly limit
    /// is reached. Returns null if the shared counter does not answer. The node's own count then decides.
    /// </summary>
    ValueTask<long?> TakeAsync(SubmissionCount what, string user, int limit);

    /// <summary>Subtracts an event for which <see cref="TakeAsync"/> has returned this hour.</summary>
    void GiveBack(SubmissionCount what, string user, long hour);
}
