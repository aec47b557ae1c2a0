using MailProxy.Store.Hosting;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class StoreConfigTests
{
    [Theory]
    [InlineData(ListenerTlsMode.Implicit, ListenerTlsMode.Implicit, true)]
    [InlineData(ListenerTlsMode.StartTls, ListenerTlsMode.Implicit, true)]
    [InlineData(ListenerTlsMode.None, ListenerTlsMode.None, true)]
    [InlineData(ListenerTlsMode.Implicit, ListenerTlsMode.None, false)]
    [InlineData(ListenerTlsMode.StartTls, ListenerTlsMode.None, false)]
    [InlineData(ListenerTlsMode.None, ListenerTlsMode.Implicit, false)]
    public void Http_has_tls_exactly_where_mail_has_it(ListenerTlsMode mail, ListenerTlsMode http, bool isGood)
    {
        var config =
            new StoreConfig { Listeners = [Listener(StoreProtocol.Imap, mail), Listener(StoreProtocol.Lmtp, mail), Listener(StoreProtocol.Http, http)] };
        Assert.Equal(isGood, !config.Validate().Any(error => error.StartsWith("Listeners: HTTP ", StringComparison.Ordinal)));
    }

    private static StoreListenerOptions Listener(StoreProtocol protocol, ListenerTlsMode tls) => new() { Protocol = protocol, Port = 0, Tls = tls };
}
