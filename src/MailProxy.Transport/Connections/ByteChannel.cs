namespace MailProxy.Transport.Connections;

/// <summary>
/// The stream of a connection's octets, below TLS. The stream never reads ahead. Otherwise, after STARTTLS, it could read the ClientHello as if it were clear
/// text. A read into an empty buffer waits for data without using memory.
/// </summary>
/// <remarks>
/// Operations throw <see cref="Microsoft.AspNetCore.Connections.ConnectionResetException"/> if the peer broke the connection. After <see cref="Abort"/> or
/// dispose on this side, operations throw <see cref="Microsoft.AspNetCore.Connections.ConnectionAbortedException"/>.
/// </remarks>
internal abstract class ByteChannel : AsyncStream
{
    public abstract EndPoint? LocalEndPoint { get; }

    public abstract EndPoint? RemoteEndPoint { get; }

    /// <summary>True if written octets are known to wait on this side, where <see cref="Abort"/> would destroy them.</summary>
    public virtual bool HasUnsent() => false;

    /// <summary>
    /// Shuts down sending, but not receiving. The peer reads an end of file, and can still send data. This method may be called more than once, even after the
    /// connection has ended.
    /// </summary>
    public abstract void ShutdownSend();

    /// <summary>Breaks the connection. The peer sees a reset instead of an orderly end. This method may be called more than once.</summary>
    public abstract void Abort();

    /// <summary>
    /// Discards received data that was not read. Closing a socket with unread data causes a reset. A reset could make the peer lose the last octets sent to it.
    /// </summary>
    public abstract void DiscardReceived();
}
