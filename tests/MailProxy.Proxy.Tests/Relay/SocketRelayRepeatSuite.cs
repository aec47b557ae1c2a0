using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>In-memory connections have no reset, so only with sockets can the proxy tell that a client has closed.</summary>
public abstract class SocketRelayRepeatSuite(RigTransport on) : RelayRepeatSuite(on)
{
    private readonly RigTransport _on = on;

    [Fact]
    public async Task A_client_that_closed_before_the_answer_will_repeat_but_not_a_client_that_still_reads()
    {
        foreach (var isListening in (bool[])[true, false])
        {
            await using var rig = new ProxyRig(_on);
            var (client, one, two, attempt) = await OpenAsync(rig, MailProtocol.Mx);
            await SendAsync("Message-ID: <1@example.net>\r\n", client, one, two);
            await (isListening ? client.EndAsync() : client.DisposeAsync());
            await one.SendLineAsync("250 2.1.5 stored");
            await two.SendLineAsync("250 2.1.5 stored");
            var told = one.ReadLineAsync();
            var answer = isListening ? client.ExpectUntilAsync("221 *") : null;
            await Eventually.TrueAsync(
                () => (answer ?? (Task)told).IsCompleted, between: () => rig.Time.Advance(TimeSpan.FromMilliseconds(100)), everyMilliseconds: 20);

            if (isListening)
            {
                Assert.StartsWith("250 2.0.0 ", (await answer!)[0], StringComparison.Ordinal);
                Assert.False(told.IsCompleted);
                continue;
            }

            Assert.Equal($"XREPEAT {attempt} alice@example.org", await told);
            await one.SendLineAsync("250 2.0.0 noted");
        }
    }
}
