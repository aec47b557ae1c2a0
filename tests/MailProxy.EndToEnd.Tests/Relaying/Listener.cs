using System.Net;
using System.Net.Sockets;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>Waits for servers that log nothing when they are ready.</summary>
internal static class Listener
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    /// <summary>Waits until the server accepts connections at this address.</summary>
    public static async Task AppearsAsync(EndPoint place, WatchedProcess server)
    {
        var until = DateTime.UtcNow + Patience;
        while (true)
        {
            using var socket = new Socket(place.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(place);
                return;
            }
            catch (SocketException)
            {
                Assert.True(DateTime.UtcNow < until, $"Nobody listens at {place}:\n{server.Output}");
                await Beat.WaitAsync(50);
            }
        }
    }
}
