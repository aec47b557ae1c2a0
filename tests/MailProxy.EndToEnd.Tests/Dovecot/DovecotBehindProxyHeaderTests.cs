using System.Net;
using MailKit;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Dovecot;

[Trait(Tier.Name, Tier.Servers)]
public sealed class DovecotBehindProxyHeaderTests(DovecotBehindProxyHeader cluster) : DovecotClientTests(cluster), IClassFixture<DovecotBehindProxyHeader>
{
    private static readonly IPAddress ClientAddress = IPAddress.Parse("127.0.0.77");

    [Theory]
    [InlineData("store-1", "imap")]
    [InlineData("store-1", "pop3")]
    [InlineData("store-2", "imap")]
    [InlineData("store-2", "pop3")]
    public async Task Dovecot_knows_the_client_by_the_header(string store, string protocol)
    {
        ForeignProgram.Require("dovecot");
        var user = Cluster.TakeUser(store);
        using MailService client = protocol == "imap"
            ? await MailClients.ImapAsync(Cluster, user, ClientAddress) : await MailClients.Pop3Async(Cluster, user, ClientAddress);
        var login = await (store == "store-1" ? Cluster.First : Cluster.Second).Process.SeeAsync($"{protocol}-login: Info: Login: user=<{user}>");
        Assert.Contains($"rip={ClientAddress}", login, StringComparison.Ordinal);
        Assert.Contains("TLS", login, StringComparison.Ordinal);
        await client.DisconnectAsync(quit: true);
    }
}
