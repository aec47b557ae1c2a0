namespace MailProxy.Nodes.Configuration;

public enum TransportKind
{
    /// <summary><see cref="Linux"/> where it works, otherwise <see cref="Portable"/>.</summary>
    Auto,

    /// <summary>io_uring, splice(2) and OpenSSL 3. Where the system does not allow io_uring, epoll is used instead.</summary>
    Linux,

    /// <summary>The same as <see cref="Linux"/>, but always with epoll.</summary>
    Epoll,

    /// <summary>.NET's sockets and SslStream.</summary>
    Portable,
}
