using System.Runtime.InteropServices;
using System.Text;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Linux.Native;
using MailProxy.Transport.Linux.Sockets;
using MailProxy.Transport.Splice;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>TLS records that are cut, damaged or held up on their way.</summary>
public abstract class TlsRecordSuite(Func<TimeProvider, LinuxTransport> create) : TransportSuite(create)
{
    private const int SetMaxSendFragment = 52;
    private const int SendBuffer = 7;
    private const int ReceiveBuffer = 8;

    [Theory]
    [InlineData(1, 7)]
    [InlineData(2, 700)]
    [InlineData(3, 16_000)]
    public async Task Records_can_be_cut_and_joined_anywhere(int seed, int longest)
    {
        var (client, toClient, fromServer, server) = await TappedAsync();
        var (random, text, wire) = (new Random(seed), new StringBuilder(), new StringBuilder());
        for (var i = 0; i < 40; i++)
        {
            var piece = random.GetHexString(random.Next(1, longest));
            await server.SendAsync(piece);
            text.Append(piece);
            wire.Append(await RecordAsync(fromServer));
        }

        await server.EndAsync();
        wire.Append(await RecordAsync(fromServer));
        var reading = client.ReadAsync(text.Length);
        for (int at = 0, length; at < wire.Length; at += length)
        {
            length = Math.Min(random.Next(1, 4 * longest), wire.Length - at);
            await toClient.SendAsync(wire.ToString(at, length));
        }

        Assert.Equal(text.ToString(), await reading);
        await client.ExpectEndAsync();
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("cut")]
    [InlineData("damaged")]
    public async Task Data_before_a_bad_record_arrives_and_is_followed_by_no_orderly_end(string flaw)
    {
        var (client, toClient, fromServer, server) = await TappedAsync();
        await server.SendLineAsync("good");
        await server.SendLineAsync("bad");
        var (good, bad) = (await RecordAsync(fromServer), await RecordAsync(fromServer));
        await toClient.SendAsync(good + flaw switch { "missing" => "", "cut" => bad[..^1], _ => bad[..^1] + (char)(bad[^1] ^ 1) });
        await toClient.EndAsync();
        await client.ExpectAsync("good");
        await Assert.ThrowsAsync<ConnectionResetException>(() => client.Connection.Transport.Input.ReadAsync().AsTask().WaitAsync(Patience));
    }

    [Fact]
    public async Task A_write_goes_on_when_the_rest_of_a_ticket_has_come()
    {
        var (client, toClient, fromServer, server) = await TappedAsync();
        await server.SendLineAsync("before");
        var socket = SocketOf(server);
        await socket.Reactor.RunAsync(() =>
        {
            Assert.Equal(1, SSL_ctrl(socket.Tls!.Handle, SetMaxSendFragment, 512, 0));
            Assert.Equal(1, SSL_new_session_ticket(socket.Tls.Handle));
        });
        await server.SendLineAsync("after");
        await toClient.SendAsync(await RecordAsync(fromServer) + await RecordAsync(fromServer));
        await client.ExpectAsync("before");
        var writing = client.SendLineAsync("command");
        await Eventually.TrueAsync(() => SocketOf(client).Tls!.WriteNeedsInput);
        await toClient.SendAsync(await RecordAsync(fromServer) + await RecordAsync(fromServer));
        await writing;
        await client.ExpectAsync("after");
        await fromServer.SendAsync(await RecordAsync(toClient));
        await server.ExpectAsync("command");
    }

    [Theory]
    [InlineData(3_000)]
    [InlineData(131_000)]
    public async Task A_slow_reader_gets_all_records_in_order_and_then_the_end(int size)
    {
        var (client, server, text, writing) = await FillAsync(size);
        Assert.True(text == await client.ReadAsync(text.Length));
        await writing;
        await server.DisposeAsync();
        await client.ExpectEndAsync();
        await Eventually.TrueAsync(() => ((LinuxTransport)Transport).Usage.BuffersRented == 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_fails_if_the_connection_breaks_while_its_records_wait(bool isByPeer)
    {
        var (client, server, _, writing) = await FillAsync(131_000);
        (isByPeer ? client : server).Connection.Abort();
        var thrown = await Record.ExceptionAsync(() => writing);
        Assert.IsType(isByPeer ? typeof(ConnectionResetException) : typeof(ConnectionAbortedException), thrown);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_slow_client_gets_the_whole_answer_of_a_store_that_closes_without_close_notify(bool hasTls)
    {
        var (client, inside) = await PairAsync();
        var (outside, store) = await PairAsync();
        await (hasTls ? EncryptAsync(client, Authority.ClientSettings(), inside, Authority.ServerSettings()) : Task.CompletedTask);
        await EncryptAsync(outside, Authority.ClientSettings(), store, Authority.ServerSettings());

        // The answer fits into the proxy's socket, but not into the client's.
        Assert.True(Libc.TrySetOption(SocketOf(inside).Descriptor, Libc.SolSocket, SendBuffer, 200_000));
        Assert.True(Libc.TrySetOption(SocketOf(client).Descriptor, Libc.SolSocket, ReceiveBuffer, 32_768));
        var splice = inside.Connection.Features.Get<ISpliceFeature>()!.SpliceAsync(
            outside.Connection, new SpliceSettings(Patience, Patience, Patience), CancellationToken.None);
        var answer = new Random(1).GetHexString(200_000);
        await store.SendAsync(answer);
        await SocketOf(store).Reactor.RunAsync(SocketOf(store).ShutdownSend);

        await Eventually.TrueAsync(() => SocketOf(outside).Tls!.LateReason != 0);
        Assert.True(answer == await client.ReadAsync(answer.Length));
        Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(SpliceEnd.StoreReset, (await splice.WaitAsync(Patience)).End);
        await client.ExpectGoneAsync();
    }

    [DllImport(TestImports.LibSsl), DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SSL_new_session_ticket(nint session);

    [DllImport(TestImports.LibSsl), DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint SSL_ctrl(nint session, int command, nint number, nint argument);

    private static LinuxSocket SocketOf(DialogueClient peer) => ((LinuxConnection)peer.Connection).Socket;

    // RFC 8446 5.1: the last two of a header's five octets are the length.
    private static async Task<string> RecordAsync(DialogueClient wire)
    {
        var header = await wire.ReadAsync(5);
        return header + await wire.ReadAsync((header[3] << 8) | header[4]);
    }

    // Writes until records wait for room. Returns all that was written, and the last write.
    private async Task<(DialogueClient Client, DialogueClient Server, string Text, Task Writing)> FillAsync(int size)
    {
        var (client, server) = await PairAsync();
        await EncryptAsync(client, Authority.ClientSettings(), server, Authority.ServerSettings());
        var (random, text, socket, writing) = (new Random(size), new StringBuilder(), SocketOf(server), Task.CompletedTask);

        // Both buffers together are smaller than a large write, so the kernel finds no room for it later.
        Assert.True(Libc.TrySetOption(socket.Descriptor, Libc.SolSocket, SendBuffer, 4_096));
        Assert.True(Libc.TrySetOption(SocketOf(client).Descriptor, Libc.SolSocket, ReceiveBuffer, 32_768));
        for (var isFull = false; !isFull;)
        {
            await writing;
            var piece = random.GetHexString(size);
            text.Append(piece);
            writing = server.SendAsync(piece);
            await socket.Reactor.RunAsync(() => isFull = !socket.HasSentAll());
        }

        return (client, server, text.ToString(), writing);
    }

    // After the handshake, the test carries each record from one connection to the other.
    private async Task<(DialogueClient Client, DialogueClient ToClient, DialogueClient FromServer, DialogueClient Server)> TappedAsync()
    {
        var (client, toClient) = await PairAsync();
        var (fromServer, server) = await PairAsync();

        // A ticket holds both names, and is then longer than 512 octets.
        var (host, protocol) = (new string('h', 50) + ".example.org", new string('p', 255));
        using var done = new CancellationTokenSource();
        var carrying = Task.WhenAll(CarryAsync(toClient, fromServer), CarryAsync(fromServer, toClient));
        await EncryptAsync(
            client, Authority.ClientSettings(host) with { ApplicationProtocol = protocol }, server,
            new TlsServerSettings([Authority.Server(host)], [protocol]));
        await server.SendLineAsync("ready");
        await client.ExpectAsync("ready");
        await done.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => carrying);
        return (client, toClient, fromServer, server);

        Task CarryAsync(DialogueClient from, DialogueClient to) =>
            new ConnectionStream(from.Connection).CopyToAsync(new ConnectionStream(to.Connection), done.Token);
    }
}
