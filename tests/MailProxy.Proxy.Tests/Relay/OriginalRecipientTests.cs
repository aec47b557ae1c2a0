using System.Text;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class OriginalRecipientTests
{
    private const string Dovecot = "Dovecot (Debian) ready.";

    [Theory]
    [InlineData("LMTP", "XORCPT", "alice+a@example.org", " ORCPT=rfc822;alice+2Ba@example.org")]
    [InlineData("LMTP", "XORCPT", "alice+ö@example.org", " ORCPT=rfc822;alice+2B+C3+B6@example.org")]
    [InlineData("LMTP", "XORCPT", "Alice@example.org", "")]
    [InlineData("LMTP", "DSN", "alice+a@example.org", " ORCPT=rfc822;alice+2Ba@example.org")]
    [InlineData("ready", "XRCPTFORWARD", "alice+a@example.org", " ORCPT=rfc822;alice+2Ba@example.org")]
    [InlineData(Dovecot, "CHUNKING", "alice+a@example.org", " ORCPT=rfc822;alice+2Ba@example.org")]
    [InlineData(Dovecot, "CHUNKING", "alice+ö@example.org", "")]
    [InlineData(Dovecot, "CHUNKING", "\"alice+a,b\"@example.org", "")]
    [InlineData("Cyrus LMTP server ready", "IGNOREQUOTA", "alice+a@example.org", "")]
    public async Task A_store_learns_the_address_that_the_sender_used_only_if_it_takes_it(string greeting, string offer, string address, string parameter)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        await using var store = await rig.StoreAsync("store-1", 24);
        var client = await rig.ConnectAsync(MailProtocol.Mx);
        var octets = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(address));
        await client.SendAsync($"EHLO mx.example.net\r\nMAIL FROM:<me@example.net> SMTPUTF8\r\nRCPT TO:<{octets}>\r\n");
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync($"220 store {greeting}");
        await proxy.ExpectAsync("LHLO *");
        await proxy.SendAsync($"250-store\r\n250 {offer}\r\n");
        await proxy.ExpectAsync("MAIL FROM:*");
        await proxy.SendLineAsync("250 OK");

        await proxy.ExpectAsync($"RCPT TO:<alice@example.org>{parameter}");
    }

    [Theory, InlineData(25), InlineData(24)]
    public async Task An_mta_that_alone_knows_its_addresses_gets_them_as_written(int port)
    {
        await using var rig = new ProxyRig(RigTransport.Memory);
        rig.Router.StoresTakeSmtp = port == 25;
        rig.Router.AddStore("store-1");
        await using var directory = await rig.UseDirectoryAsync(new() { Provider = "store", Store = new() { Domains = ["example.org"] } });
        var store = await PolicyStore.StartAsync(rig, port);

        foreach (var hash in new[] { "Ab3x", "aB3X" })
        {
            var address = $"SRS0={hash}=KL=news.example.net={new string('b', 50)}@example.org";
            Assert.StartsWith("250 ", await rig.SendByMxAsync(address), StringComparison.Ordinal);
            Assert.Equal($"RCPT TO:<{(port == 25 ? address : address.ToLowerInvariant())}>", store.CommandsOf("RCPT")[^1]);
        }
    }
}
