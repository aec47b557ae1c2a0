namespace MailProxy.Transport.Linux.Sockets;

/// <summary>The steps by which a socket ends without losing data.</summary>
internal static unsafe class OrderlyEnd
{
    /// <summary>
    /// Must be called before <see cref="ShutdownSend"/>: checks that all data has left, and with TLS sends a close_notify. Returns 0 if ShutdownSend can
    /// follow. Returns <see cref="LinuxSocket.WouldBlock"/> if the waiter must call this method again when it is notified.
    /// Other negative numbers are errors (-errno).
    /// </summary>
    public static int FinishSending(this LinuxSocket socket, IReadinessWaiter waiter)
    {
        var result = socket.Tls?.Shutdown() is < 0 and var failure ? failure : !socket.HasSentAll() ? LinuxSocket.WouldBlock : socket.Failure;
        if (result == LinuxSocket.WouldBlock)
        {
            socket.WaitToWrite(waiter);
        }

        return result;
    }

    /// <summary>Ends the sending direction of the socket without a close_notify.</summary>
    public static void ShutdownSend(this LinuxSocket socket)
    {
        if (!socket.IsClosed)
        {
            // A shutdown fails only if the peer is gone, and the sending direction has then ended anyway.
            _ = Libc.Shutdown(socket.Descriptor, Libc.ShutdownWrite);
        }
    }

    /// <summary>
    /// Discards received data that was not read. Closing a socket with unread data causes a reset. A reset could make the peer lose the last octets sent to it.
    /// </summary>
    public static void DiscardReceived(this LinuxSocket socket)
    {
        var scrap = socket.Reactor.Shared;
        fixed (byte* start = scrap)
        {
            for (var left = ClosingLimits.DiscardedOctets; left > 0 && !socket.HasReadEnd && !socket.IsClosed; left -= scrap.Length)
            {
                if (Libc.Receive(socket.Descriptor, start, scrap.Length, 0) <= 0)
                {
                    return;
                }
            }
        }
    }
}
