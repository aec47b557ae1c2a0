namespace MailProxy.Transport.Linux.IoUring;

/// <summary>The events for which a socket can wait. A socket has at most one request of each kind at a time.</summary>
[Flags]
internal enum RingWait : byte
{
    None = 0,

    /// <summary>Any change, reported until the request is cancelled, as in edge-triggered epoll.</summary>
    Changes = 1,

    /// <summary>Received data, which comes with the completion.</summary>
    Octets = 2,

    /// <summary>Reported once: there is data to read, or the peer has stopped sending.</summary>
    Readable = 4,

    /// <summary>The socket has room for data to send. Reported each time there is room again.</summary>
    Writable = 8,

    /// <summary>The end of the peer's sending direction, reported once.</summary>
    PeerEnd = 16,

    /// <summary>A connect that succeeded or failed.</summary>
    Connected = 32,

    /// <summary>A send that could not send all of its data. Complete sends are not reported.</summary>
    Sent = 64,
}
