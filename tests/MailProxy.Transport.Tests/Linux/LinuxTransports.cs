using MailProxy.Transport.Linux;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>Creates the transport for the suites in this folder.</summary>
internal static class LinuxTransports
{
    /// <summary>As in production, with io_uring if the system allows it. Skips the test if the transport does not run here.</summary>
    public static LinuxTransport Create(TimeProvider time) => Create(time, mayRing: true);

    public static LinuxTransport CreateEpoll(TimeProvider time) => Create(time, mayRing: false);

    /// <param name="reactors">By default two on any machine, so that connections also move between reactors.</param>
    public static LinuxTransport Create(TimeProvider time, bool mayRing, int reactors = 2)
    {
        Assert.SkipUnless(LinuxSupport.Problem is null, LinuxSupport.Problem ?? "");
        return new LinuxTransport(time, reactors: reactors, mayRing: mayRing);
    }
}
