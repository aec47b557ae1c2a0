namespace MailProxy.Store.Serving;

/// <summary>Tells whether an exception comes from a lost connection or from a bug.</summary>
internal static class ConnectionFaults
{
    /// <summary>True if the exception means that a connection was reset, aborted or closed.</summary>
    public static bool IsDisconnect(Exception exception) =>
        exception is IOException or ConnectionAbortedException or ObjectDisposedException or InvalidOperationException { Source: "System.IO.Pipelines" };
}
