namespace MailProxy.Proxy.Tests.Rig;

/// <summary>The transport of a <c>ProxyRig</c>. Every dialogue test runs on each transport.</summary>
public enum RigTransport
{
    /// <summary>Pipes in this process.</summary>
    Memory,

    /// <summary>.NET's sockets and SslStream.</summary>
    Portable,

    /// <summary>The Linux transport: splice(2), OpenSSL, and io_uring where it is allowed. If it cannot run, its tests are skipped with the reason.</summary>
    Linux,

    /// <summary>The Linux transport with epoll instead of io_uring.</summary>
    Epoll,
}
