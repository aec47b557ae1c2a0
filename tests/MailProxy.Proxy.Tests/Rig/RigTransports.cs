using MailProxy.Transport;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Memory;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.Proxy.Tests.Rig;

internal static class RigTransports
{
    /// <summary>
    /// Creates a transport for one rig. The default is two reactors, so that two connections are sometimes on the same reactor and sometimes not.
    /// </summary>
    public static IMailTransport Create(RigTransport on, TimeProvider time, int reactors = 2) => on switch
    {
        RigTransport.Memory => new MemoryTransport(time),
        RigTransport.Portable => new PortableTransport(time),
        _ => CreateLinux(time, reactors, mayRing: on == RigTransport.Linux),
    };

    private static LinuxTransport CreateLinux(TimeProvider time, int reactors, bool mayRing)
    {
        Assert.SkipUnless(LinuxSupport.Problem is null, LinuxSupport.Problem ?? "");
        return new LinuxTransport(time, reactors: reactors, mayRing: mayRing);
    }
}
