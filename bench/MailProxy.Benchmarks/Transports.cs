using MailProxy.Transport;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Portable;

namespace MailProxy.Benchmarks;

/// <summary>The transports that are available on this machine.</summary>
internal static class Transports
{
    public const string Linux = "linux";
    public const string Portable = "portable";

    public static IEnumerable<string> Names => LinuxSupport.Problem is null ? [Linux, Portable] : [Portable];

    /// <summary>
    /// Creates a transport. The Linux transport gets one reactor, because in a real node both sockets of a session are always on the same reactor.
    /// </summary>
    public static IMailTransport Create(string name) => name == Linux ? new LinuxTransport(reactors: 1) : new PortableTransport();
}
