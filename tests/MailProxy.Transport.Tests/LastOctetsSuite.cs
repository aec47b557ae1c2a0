using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MailProxy.Testing;
using MailProxy.Transport.Linux.Sockets;
using MailProxy.Transport.Splice;
using MailProxy.Transport.Tls;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>One peer of a splice sends and leaves, while the other has not read yet.</summary>
public abstract class LastOctetsSuite(Func<TimeProvider, IMailTransport> create) : TransportSuite(create)
{
    private static readonly SpliceSettings Settings = new(TimeSpan.FromDays(1), TimeSpan.FromHours(1), TimeSpan.FromSeconds(5));
    private static readonly bool[] Both = [false, true];

    public static MatrixTheoryData<bool, bool, bool, bool> Ways => new(Both, Both, Both, Both);

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task What_a_peer_has_sent_before_it_left_is_passed_on(bool isClient, bool hasTls, bool isReset, bool doesOtherTalk)
    {
        using var sender = await PeerAsync(hasTls);
        using var receiver = await PeerAsync(hasTls);
        var splice = isClient ? SpliceAsync(sender, receiver) : SpliceAsync(receiver, sender);
        var sent = await SendAndLeaveAsync(sender, isReset);

        var received = new byte[sent.Length];
        for (var at = 0; at < received.Length; at += 10_000)
        {
            if (doesOtherTalk && at < received.Length / 2)
            {
                await receiver.Stream.WriteAsync("news\r\n"u8.ToArray());
            }

            await Pace.PauseAsync(1);
            await receiver.Stream.ReadExactlyAsync(received.AsMemory(at, 10_000)).AsTask().WaitAsync(Patience);
        }

        Assert.Equal(sent, received);
        receiver.Socket.Close();
        await splice.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_peer_that_never_reads_the_rest_is_reset_at_the_half_close_limit()
    {
        using var client = await PeerAsync(hasTls: false);
        using var store = await PeerAsync(hasTls: false);
        var splice = SpliceAsync(client, store);
        await SendAndLeaveAsync(client, isReset: true);

        await Eventually.TrueAsync(() => splice.IsCompleted, between: () => Time.Advance(Settings.HalfCloseLimit / 8));
        Assert.Equal(SpliceEnd.ClientReset, (await splice).End);
        await Assert.ThrowsAsync<IOException>(() => store.Stream.CopyToAsync(Stream.Null));
    }

    private static Task<SpliceResult> SpliceAsync(Peer client, Peer store) =>
        client.AtProxy.Features.Get<ISpliceFeature>()!.SpliceAsync(store.AtProxy, Settings, CancellationToken.None);

    private static async Task<byte[]> SendAndLeaveAsync(Peer peer, bool isReset)
    {
        var octets = new byte[200_000];
        new Random(1).NextBytes(octets);
        await peer.Stream.WriteAsync(octets).AsTask().WaitAsync(Patience);
        await Eventually.TrueAsync(() => !SocketOptions.HasUnsent((int)peer.Socket.Handle));
        peer.Socket.LingerState = new LingerOption(isReset, 0);
        peer.Socket.Close();
        return octets;
    }

    private async Task<Peer> PeerAsync(bool hasTls)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux tells what a socket has not sent.");
        using var listening = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 16_384 };
        listening.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listening.Listen();
        var atProxy = await Transport.ConnectAsync(listening.LocalEndPoint!);
        var socket = await listening.AcceptAsync();
        socket.NoDelay = true;
        if (!hasTls)
        {
            return new(atProxy, socket, new NetworkStream(socket));
        }

        var tls = new SslStream(new NetworkStream(socket));
        var serving = tls.AuthenticateAsServerAsync(Authority.Server());
        Assert.Equal(TlsOutcome.Done, await atProxy.Features.Get<ITlsFeature>()!.BecomeClientAsync(Authority.ClientSettings(), default));
        await serving.WaitAsync(Patience);
        return new(atProxy, socket, tls);
    }

    private sealed record Peer(ConnectionContext AtProxy, Socket Socket, Stream Stream) : IDisposable
    {
        public void Dispose()
        {
            AtProxy.Abort();
            Stream.Dispose();
            Socket.Dispose();
        }
    }
}
