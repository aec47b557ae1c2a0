using MailProxy.Proxy.Tests.Rig;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>A message reaches Alice by several addresses. The alias team also leads to Bob, at another store.</summary>
public sealed class SeveralAddressesTests
{
    private const string Reference = "XORCPT EACH";
    private const string OlderReference = "XORCPT";

    [Theory]
    [InlineData(Reference, "team alice", "team alice")]
    [InlineData(Reference, "alice team Alice team", "alice team")]
    [InlineData(Reference, "alice+a alice+b team", "alice+2Ba alice+2Bb team")]
    [InlineData(Reference, "all alice+a", "alice+2Ba")] // all is refused
    [InlineData(OlderReference, "team alice", "alice")]
    [InlineData("DSN", "team postmaster ALICE", "alice postmaster")]
    [InlineData("DSN", "alice team", "alice")]
    [InlineData("DSN", "alice+a alice", "alice")]
    [InlineData("DSN", "team alice+a alice+b", "alice+2Ba")]
    public async Task The_reference_store_learns_each_address_and_others_the_closest(string offer, string named, string learnt)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var store = await RecordingLmtpStore.StartAsync(rig, "store-1", offer);
        await RecordingLmtpStore.StartAsync(rig, "store-2");

        Assert.StartsWith("250 ", await SendAsync(rig, MailProtocol.Mx, named), StringComparison.Ordinal);
        Assert.StartsWith("250 ", await SendAsync(rig, MailProtocol.Lmtp, named), StringComparison.Ordinal);
        Assert.Equal([learnt, learnt], store.Messages);
    }

    [Theory]
    [InlineData(Reference, MailProtocol.Mx)]
    [InlineData(Reference, MailProtocol.Lmtp)]
    [InlineData("DSN", MailProtocol.Lmtp)]
    public async Task A_message_is_put_off_if_the_store_refuses_the_second_address(string offer, MailProtocol protocol)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var store = await RecordingLmtpStore.StartAsync(rig, "store-1", offer);
        await RecordingLmtpStore.StartAsync(rig, "store-2");
        store.RefusedAddress = "alice";

        Assert.StartsWith("45", await SendAsync(rig, protocol, "team alice"), StringComparison.Ordinal);
        Assert.Empty(store.Messages);
    }

    [Theory]
    [InlineData(Reference, MailProtocol.Mx, "alice TO=, alice TO=team")]
    [InlineData(Reference, MailProtocol.Lmtp, "alice TO=team")]
    [InlineData(OlderReference, MailProtocol.Mx, "alice")]
    public async Task A_repeat_is_announced_for_the_addresses_that_are_put_off(string offer, MailProtocol protocol, string told)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        var store = await RecordingLmtpStore.StartAsync(rig, "store-1", offer, "XREPEAT");
        var bobs = await RecordingLmtpStore.StartAsync(rig, "store-2");
        bobs.Verdict = () => Task.FromResult("451 4.3.0 Later");

        Assert.StartsWith("451 ", await SendAsync(rig, protocol, "alice team"), StringComparison.Ordinal);
        Assert.Equal(told, string.Join(", ", store.Repeats));
    }

    // Returns the last reply to the message.
    private static async Task<string> SendAsync(ProxyRig rig, MailProtocol protocol, string names)
    {
        var client = await rig.ConnectAsync(protocol);
        await client.SendAsync($"{(protocol == MailProtocol.Lmtp ? "LHLO" : "EHLO")} mx.example.net\r\nMAIL FROM:<me@example.net>\r\n");
        await client.SendAsync(string.Concat(names.Split(' ').Select(name => $"RCPT TO:<{name}@example.org>\r\n")) + "DATA\r\n");
        await client.ExpectUntilAsync("354 *");
        await client.SendAsync("Subject: a\r\n\r\ntext\r\n.\r\nQUIT\r\n");
        return (await client.ExpectUntilAsync("221 *"))[^2];
    }
}
