using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class OcspStaplesTests
{
    [Fact]
    public void An_answer_is_not_sent_after_its_end_because_clients_would_refuse_the_handshake()
    {
        var end = DateTimeOffset.UnixEpoch;
        var staples = new OcspStaples();
        staples.Set("a", [1], end);
        Assert.Equal([1], staples.Find("a", end.AddSeconds(-1)));
        Assert.Null(staples.Find("a", end));
        Assert.Null(staples.Find("b", end.AddSeconds(-1)));
    }
}
