namespace MailProxy.Transport.Connections;

/// <summary>
/// Switches a session to or from the thread that serves its connection (the home thread). On some transports, connections have no home thread.
/// </summary>
public static class HomeThread
{
    /// <summary>Continues on the connection's thread. Does nothing if the connection is not tied to a thread.</summary>
    public static ValueTask ReturnHomeAsync(this ConnectionContext connection) =>
        HomeOf(connection)?.ReturnAsync() ?? ValueTask.CompletedTask;

    /// <summary>Await this before work that thousands of connections may begin at once, such as a login. See <see cref="IHomeThreadFeature.TakeTurnAsync"/>.</summary>
    public static ValueTask TakeTurnAsync(this ConnectionContext connection) =>
        HomeOf(connection)?.TakeTurnAsync() ?? ValueTask.CompletedTask;

    /// <summary>
    /// Continues on the thread pool if the caller is on the connection's thread. Call this method before waiting for the disk. On the connection's thread, such
    /// a wait would hold up all other connections of that thread. After this call, reads and writes complete on other threads, until
    /// <see cref="ReturnHomeAsync"/> is called.
    /// </summary>
    public static ValueTask LeaveHomeAsync(this ConnectionContext connection) =>
        HomeOf(connection) is { IsCurrent: true } ? new ValueTask(ThreadAwaitable.OfThreadPool, 0) : ValueTask.CompletedTask;

    /// <summary>
    /// Begins a scope. Async methods that are called within the scope continue directly on the connection's thread after each await. Async methods that are
    /// called after the scope has ended continue on the thread pool. To end the scope, dispose the result. Do this before the caller's next await.
    /// </summary>
    public static HomeScope BeginFromHome(this ConnectionContext connection) => new(HomeOf(connection)?.Context);

    /// <summary>The object that identifies the connection's thread; null if the connection is not tied to a thread.</summary>
    public static object? Home(this ConnectionContext connection) => HomeOf(connection)?.Home;

    // The cast is tried first, because a search in Features is slower. Only wrapped connections need the search.
    private static IHomeThreadFeature? HomeOf(ConnectionContext connection) =>
        connection as IHomeThreadFeature ?? connection.Features.Get<IHomeThreadFeature>();
}
