using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace MailProxy.Directory.Tests.Providers;

/// <summary>Forwards connections to a server. It can hold back the answers, to simulate a slow server.</summary>
internal sealed class SlowRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();
    private readonly Task _accepting;
    private readonly int _port;
    private volatile TaskCompletionSource _open = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _connections;
    private int _requests;

    public SlowRelay(int port)
    {
        _port = port;
        _listener.Start();
        _open.SetResult();
        _accepting = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public string Url => $"ldap://127.0.0.1:{Port}";

    /// <summary>This connection (the first is 1) passes so many octets of answers, and then stays open and silent for ever.</summary>
    public (int Connection, int Octets) Stall { get; init; }

    /// <summary>The size of each piece that the server has sent on the connection of <see cref="Stall"/>.</summary>
    public ConcurrentQueue<int> Pieces { get; } = [];

    /// <summary>The number of accepted connections.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>In how many pieces the clients' bytes have come.</summary>
    public int Requests => Volatile.Read(ref _requests);

    /// <summary>Holds back all further answers.</summary>
    public void Hold() => _open = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Releases the answers that were held back, and stops holding them back.</summary>
    public void Release() => _open.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        _listener.Stop();
        Release();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private async Task AcceptAsync()
    {
        var all = new List<Task>();
        try
        {
            while (true)
            {
                var client = await _listener.AcceptSocketAsync(_end.Token);
                all.Add(PassAsync(client, stalls: Interlocked.Increment(ref _connections) == Stall.Connection));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(all);
        }
    }

    private async Task PassAsync(Socket client, bool stalls)
    {
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using (client)
        {
            try
            {
                await server.ConnectAsync(IPAddress.Loopback, _port, _end.Token);
                await Task.WhenAny(PumpAsync(client, server, isAnswer: false, stalls: false), PumpAsync(server, client, isAnswer: true, stalls));
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                // One side has closed the connection, so close the other.
            }
        }
    }

    private async Task PumpAsync(Socket from, Socket to, bool isAnswer, bool stalls)
    {
        var buffer = new byte[16 * 1024];
        try
        {
            while (await from.ReceiveAsync(buffer, _end.Token) is var count and > 0)
            {
                if (isAnswer)
                {
                    await _open.Task.WaitAsync(_end.Token);
                }
                else
                {
                    Interlocked.Increment(ref _requests);
                }

                var allowed = count;
                if (stalls)
                {
                    allowed = Math.Min(count, Stall.Octets - Pieces.Sum());
                    Pieces.Enqueue(count);
                }

                await to.SendAsync(buffer.AsMemory(0, allowed), _end.Token);
                if (allowed < count)
                {
                    await new TaskCompletionSource().Task.WaitAsync(_end.Token);
                }
            }
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The relay was disposed.
        }
    }
}
