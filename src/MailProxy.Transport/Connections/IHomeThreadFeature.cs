namespace MailProxy.Transport.Connections;

/// <summary>
/// A feature of connections that belong to a single thread. All reads and writes of such a connection complete on its thread. After awaiting the user directory
/// or DNS, a session can use this feature to return to the thread. Returning is optional: a connection works from any thread, but is faster on its own thread.
/// </summary>
public interface IHomeThreadFeature
{
    /// <summary>Identifies the thread: all connections of a thread have the same object.</summary>
    object Home { get; }

    /// <summary>True if the caller is on the connection's thread.</summary>
    bool IsCurrent { get; }

    /// <summary>The synchronization context that continues awaits on the connection's thread.</summary>
    SynchronizationContext Context { get; }

    /// <summary>Returns a task that completes on the connection's thread. The task is already complete if the caller is on the connection's thread.</summary>
    ValueTask ReturnAsync();

    /// <summary>
    /// Completes at once, unless many connections of this thread ask at the same moment. These then go on in order, and the thread serves its other
    /// connections in between. Await the task at once, on the thread that asked.
    /// </summary>
    ValueTask TakeTurnAsync() => ValueTask.CompletedTask;
}
