using System.Runtime.InteropServices;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Linux.Sockets;
using MailProxy.Transport.Tests.Linux;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>TLS records without data. The peer uses OpenSSL, because SslStream cannot send them.</summary>
public abstract class RecordFloodSuite(Func<TimeProvider, IMailTransport> create) : TransportSuite(create)
{
    // A server's ticket keys live as long as its settings. If those were collected, the peer would send no more tickets.
    private TlsServerSettings ServerSettings => field ??= Authority.ServerSettings();

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_flood_of_key_updates_or_tickets_ends_the_connection(bool isPeerStore, bool areTickets)
    {
        using var others = LinuxTransports.CreateEpoll(Time);
        var (own, peer) = await ConnectAsync(others, isPeerStore);
        var reading = own.ReadLineAsync();
        await SendEmptyAsync(peer, 3_000, areTickets);
        GC.KeepAlive(ServerSettings);

        await Assert.ThrowsAsync<ConnectionResetException>(() => reading);
        Assert.Equal(RecordBudget.Exceeded, TlsOf(own).Problem);
        own.Connection.Abort();
    }

    [Theory]
    [InlineData(600, 1, 0, 1)]
    [InlineData(12, 50, 10, 1)]
    [InlineData(12, 50, 0, 16_000)]
    public async Task Time_and_data_earn_key_updates(int rounds, int updates, int seconds, int octets)
    {
        using var others = LinuxTransports.CreateEpoll(Time);
        var (own, peer) = await ConnectAsync(others, isPeerStore: false);
        for (var round = 0; round < rounds; round++)
        {
            await SendEmptyAsync(peer, updates, areTickets: false);
            await peer.SendAsync(new string('x', octets));
            Assert.Equal(octets, (await own.ReadAsync(octets)).Length);
            Time.Advance(TimeSpan.FromSeconds(seconds));
        }

        own.Connection.Abort();
    }

    [Fact]
    public async Task Records_of_one_octet_are_data()
    {
        using var others = LinuxTransports.CreateEpoll(Time);
        var (own, peer) = await ConnectAsync(others, isPeerStore: false);
        for (var i = 0; i < 2_000; i++)
        {
            await peer.SendAsync("x");
        }

        Assert.Equal(new string('x', 2_000), await own.ReadAsync(2_000));
        own.Connection.Abort();
    }

    [DllImport(TestImports.LibSsl), DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SSL_key_update(nint session, int asksBack);

    [DllImport(TestImports.LibSsl), DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SSL_new_session_ticket(nint session);

    [DllImport(TestImports.LibSsl), DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SSL_do_handshake(nint session);

    private static async Task SendEmptyAsync(DialogueClient peer, int count, bool areTickets)
    {
        var socket = ((LinuxConnection)peer.Connection).Socket;
        await socket.Reactor.RunAsync(() =>
        {
            var (session, written) = (socket.Tls!.Handle, socket.Reactor.Records.Outgoing);
            written.ResetWrittenCount();
            for (var i = 0; i < count; i++)
            {
                Assert.Equal(1, areTickets ? SSL_new_session_ticket(session) : SSL_key_update(session, 0));
                Assert.Equal(1, SSL_do_handshake(session));
            }

            Assert.Equal(0, socket.SendRecords(written.WrittenSpan, isEndNext: false));
        });
    }

    private async Task<(DialogueClient Own, DialogueClient Peer)> ConnectAsync(LinuxTransport others, bool isPeerStore)
    {
        await using var listener = await others.BindAsync(NewEndPoint);
        var own = new DialogueClient(await Transport.ConnectAsync(listener.EndPoint));
        var peer = new DialogueClient((await listener.AcceptAsync())!);
        await EncryptAsync(isPeerStore ? own : peer, Authority.ClientSettings(), isPeerStore ? peer : own, ServerSettings);
        return (own, peer);
    }
}
