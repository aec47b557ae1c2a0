using System.Net;
using System.Net.Sockets;

namespace MailProxy.EndToEnd.Tests.Mistakes;

/// <summary>One connection through a relay. While it stalls, neither bytes nor a close reach the other side.</summary>
/// <param name="server">Stands for the machine that it leads to.</param>
/// <param name="stallsNow">Is asked before each write of the client is passed on.</param>
internal sealed class RelayedConnection(object server, Socket client, Func<bool> stallsNow) : IDisposable
{
    private readonly Socket _upstream = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private volatile TaskCompletionSource? _stall;

    public object Server => server;

    public bool IsStalled => _stall is { Task.IsCompleted: false };

    public bool HasEnded { get; private set; }

    public async Task RunAsync(int target)
    {
        try
        {
            client.NoDelay = _upstream.NoDelay = true;
            await _upstream.ConnectAsync(IPAddress.Loopback, target);
            await Task.WhenAll(PassAsync(client, _upstream), PassAsync(_upstream, client));
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The client sees the close.
        }

        Dispose();
        HasEnded = true;
    }

    public void Wake() => _stall?.TrySetResult();

    public void Dispose()
    {
        client.Dispose();
        _upstream.Dispose();
        Wake();
    }

    private async Task PassAsync(Socket from, Socket to)
    {
        var buffer = new byte[16_384];
        try
        {
            while (await from.ReceiveAsync(buffer) is > 0 and var count)
            {
                if (from == client && !IsStalled && stallsNow())
                {
                    _stall = new(TaskCreationOptions.RunContinuationsAsynchronously);
                }

                await (_stall?.Task ?? Task.CompletedTask);
                await to.SendAsync(buffer.AsMemory(0, count));
            }
        }
        catch (SocketException)
        {
            // A reset is passed on as a close.
        }

        await (_stall?.Task ?? Task.CompletedTask);
        to.Shutdown(SocketShutdown.Send);
    }
}
