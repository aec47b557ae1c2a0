using System.Net.Security;
using System.Text;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

/// <summary>The time limit of a client's TLS handshake while many others are under way.</summary>
public abstract class HandshakeCrowdSuite(RigTransport on)
{
    // They add 3 s to the limit.
    private const int Others = 150;

    [Theory]
    [InlineData(MailProtocol.Imap, null, null, "\\* OK *")]
    [InlineData(MailProtocol.Imap, "a STARTTLS", "b NOOP", "b OK *")]
    [InlineData(MailProtocol.Pop3, "STLS", "CAPA", "+OK*")]
    [InlineData(MailProtocol.Submission, "STARTTLS", "NOOP", "250 *")]
    [InlineData(MailProtocol.Mx, "STARTTLS", "NOOP", "250 *")]
    public async Task The_last_handshake_of_a_storm_has_time_even_when_the_others_are_over(
        MailProtocol protocol, string? start, string? command, string answer)
    {
        await using var rig = new ProxyRig(on);
        var last = await BeginAsync(rig, protocol, start);
        var others = await CrowdAsync(rig);
        await SayHelloAsync(rig, others);
        rig.Time.Advance(TimeSpan.FromSeconds(1));
        others.ForEach(other => other.Connection.Abort());
        await UnderWayAsync(rig, 1);
        rig.Time.Advance(rig.Limits.Handshake);

        await last.BecomeEncryptedAsync(rig.ClientTls);
        await (command is null ? Task.CompletedTask : last.SendLineAsync(command));
        await last.ExpectAsync(answer);
    }

    [Theory]
    [InlineData(MailProtocol.Imap, null, "nothing", 180, 15)]
    [InlineData(MailProtocol.Imap, null, "an octet", 180, 15)]
    [InlineData(MailProtocol.Imap, null, "hello", 180, 19)]
    [InlineData(MailProtocol.Imap, null, "hello", 16, 16)]
    [InlineData(MailProtocol.Mx, "STARTTLS", "hello", 16, 16)]
    public async Task Silent_clients_delay_nobody_and_are_still_closed(MailProtocol protocol, string? start, string othersSend, int preLogin, int closedAfter)
    {
        await using var rig = new ProxyRig(on);
        rig.Limits.PreLogin = TimeSpan.FromSeconds(preLogin);
        var silent = await BeginAsync(rig, protocol, start);
        var others = await CrowdAsync(rig);
        if (othersSend == "hello")
        {
            await SayHelloAsync(rig, others);
        }
        else if (othersSend == "an octet")
        {
            await Task.WhenAll(others.Select(other => other.SendAsync("\u0016")));
        }

        var honest = await rig.ConnectAgainAsync();
        await honest.BecomeEncryptedAsync(rig.ClientTls);
        await honest.ExpectAsync("\\* OK *");

        await BusyAsync(rig, othersSend == "hello" ? Others : 0);
        rig.Time.Advance(TimeSpan.FromSeconds(closedAfter));
        await silent.ExpectGoneAsync();
        await UnderWayAsync(rig, 0);
        await rig.Log.SeeAsync("got no TLS: it started no TLS within 15 s");
    }

    private static async Task<DialogueClient> BeginAsync(ProxyRig rig, MailProtocol protocol, string? start)
    {
        var client = await rig.ConnectAsync(protocol, start is null ? ListenerTlsMode.Implicit : ListenerTlsMode.StartTls);
        if (start is not null)
        {
            await client.ReadLineAsync();
            await client.SendLineAsync(start);
            await client.ReadLineAsync();
        }

        return client;
    }

    private static async Task<List<DialogueClient>> CrowdAsync(ProxyRig rig)
    {
        List<DialogueClient> clients = [await rig.ConnectAsync(MailProtocol.Imap, ListenerTlsMode.Implicit, connections: 2 * Others)];
        while (clients.Count < Others)
        {
            clients.Add(await rig.ConnectAgainAsync());
        }

        await UnderWayAsync(rig, Others + 1);
        return clients;
    }

    private static async Task SayHelloAsync(ProxyRig rig, List<DialogueClient> clients)
    {
        using var wire = new MemoryStream();
        await using var tls = new SslStream(wire);
        await Assert.ThrowsAsync<IOException>(() => tls.AuthenticateAsClientAsync("localhost"));
        await Task.WhenAll(clients.Select(client => client.SendAsync(Encoding.Latin1.GetString(wire.ToArray()))));
        await BusyAsync(rig, clients.Count);
    }

    private static Task BusyAsync(ProxyRig rig, int count) =>
        Eventually.TrueAsync(() => rig.Node.Deadlines.Snapshot().Count(deadline => deadline.IsBusyWithHandshake) == count);

    private static Task UnderWayAsync(ProxyRig rig, int count) => Eventually.TrueAsync(() => rig.Node.Deadlines.Handshakes == count);
}
