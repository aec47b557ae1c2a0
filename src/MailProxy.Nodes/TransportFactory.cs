using MailProxy.Transport;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Portable;

namespace MailProxy.Nodes;

public static class TransportFactory
{
    /// <param name="kind">The configured transport. Validation refuses <c>linux</c> if the Linux transport does not work on this machine.</param>
    public static IMailTransport Create(TransportKind kind, TimeProvider time, ILogger logger, GivenSockets? given = null)
    {
        if (kind == TransportKind.Auto && LinuxSupport.Problem is { } problem)
        {
            logger.LogInformation("Using the portable transport: {Reason}", problem);
            return new PortableTransport(time);
        }

        if (kind == TransportKind.Portable)
        {
            return new PortableTransport(time);
        }

        if (kind != TransportKind.Epoll && LinuxSupport.RingProblem is { } reason)
        {
            logger.LogInformation("The Linux transport uses epoll, which needs a little more CPU: {Reason}", reason);
        }

        return new LinuxTransport(time, logger, mayRing: kind != TransportKind.Epoll) { Given = given ?? GivenSockets.None };
    }
}
