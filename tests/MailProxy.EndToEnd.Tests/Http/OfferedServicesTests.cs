using MailProxy.Hosting;
using MailProxy.Http.Autoconfig;
using MailProxy.Proxy;
using MailProxy.Proxy.Accept;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Http;

/// <summary>Autoconfiguration tells mail programs about the listeners at which they can log in.</summary>
public sealed class OfferedServicesTests
{
    [Fact]
    public void Only_listeners_for_programs_with_tls_are_offered()
    {
        ListenerOptions[] listeners =
        [
            new() { Protocol = MailProtocol.Imap, Port = 143, Tls = ListenerTlsMode.StartTls },
            new() { Protocol = MailProtocol.Imap, Port = 993, Tls = ListenerTlsMode.Implicit },
            new() { Protocol = MailProtocol.Pop3, Port = 110, Tls = ListenerTlsMode.None },
            new() { Protocol = MailProtocol.Submission, Port = 587, Tls = ListenerTlsMode.StartTls },
            new() { Protocol = MailProtocol.Mx, Port = 25, Tls = ListenerTlsMode.StartTls },
        ];
        Assert.Equal(
            [new(OfferedProtocol.Imap, 143, false), new(OfferedProtocol.Imap, 993, true), new(OfferedProtocol.Submission, 587, false)],
            OfferedServices.Of(listeners));
    }
}
