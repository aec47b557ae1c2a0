using System.Net;
using System.Net.Sockets;
using MailProxy.Testing;
using MailProxy.Transport.Connections;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Linux.Sockets;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>The options of sockets, as the kernel reports them. The script tests/load/quiet-peers waits for their effects.</summary>
public sealed class KeepAliveTests
{
    [Theory]
    [InlineData("portable")]
    [InlineData("epoll")]
    [InlineData("linux")]
    public async Task Both_ends_of_a_connection_probe_a_silent_peer_and_have_no_other_time_limit(string name)
    {
        Assert.SkipWhen(LinuxSupport.Problem is not null, LinuxSupport.Problem ?? "");
        using var linux = name == "portable" ? null : new LinuxTransport(reactors: 1, mayRing: name == "linux");
        var transport = (IMailTransport?)linux ?? new PortableTransport();
        await using var listener = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        var accepting = listener.AcceptAsync().AsTask();
        await using var dialled = (await transport.ConnectAsync(listener.EndPoint)).KeptAlive();
        await using var accepted = await accepting;
        await dialled.ReturnHomeAsync();

        Assert.Equal([KernelSockets.KeptAlive, KernelSockets.KeptAlive], KernelSockets.TimersAt(((IPEndPoint)listener.EndPoint).Port));
    }

    [Fact]
    public void A_socket_from_the_service_manager_loses_the_time_limit_of_an_earlier_process()
    {
        Assert.SkipWhen(LinuxSupport.Problem is not null, LinuxSupport.Problem ?? "");
        using var given = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        given.SetRawSocketOption(KernelSockets.Tcp, KernelSockets.UserTimeout, BitConverter.GetBytes(120_000));
        given.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        given.Listen();

        ListeningSocket.Adopt((int)given.Handle);

        Assert.Equal(KernelSockets.KeptAlive, KernelSockets.TimersOf((int)given.Handle));
    }
}
