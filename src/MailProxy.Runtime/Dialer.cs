using System.Net;
using System.Net.Sockets;

namespace MailProxy.Runtime;

/// <summary>Connects to a host name by <see cref="HostResolver"/>, and tries all of its addresses.</summary>
public static class Dialer
{
    // RFC 8305 5: the time after which the next address is tried beside one that has not answered.
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <exception cref="SocketException">The name has no address, or the last address has failed too.</exception>
    public static ValueTask<Socket> ConnectAsync(string host, int port, CancellationToken stop) => ConnectAsync(host, port, OpenAsync, stop);

    /// <param name="connect">Connects to one address. All but the first result are disposed.</param>
    public static async ValueTask<T> ConnectAsync<T>(
        string host, int port, Func<IPEndPoint, CancellationToken, ValueTask<T>> connect, CancellationToken stop)
        where T : IDisposable => await FirstAsync(await HostResolver.Shared.ResolveAsync(host, stop), port, connect, stop);

    /// <summary>For <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public static async ValueTask<Stream> ConnectHttpAsync(SocketsHttpConnectionContext context, CancellationToken stop) =>
        new NetworkStream(await ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, stop), ownsSocket: true);

    public static async ValueTask<Socket> OpenAsync(IPEndPoint address, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, stop);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Tries the addresses in their order, and returns the first connection that opens.</summary>
    public static async ValueTask<T> FirstAsync<T>(
        IReadOnlyList<IPAddress> addresses, int port, Func<IPEndPoint, CancellationToken, ValueTask<T>> connect, CancellationToken stop)
        where T : IDisposable
    {
        if (addresses is [var only])
        {
            return await connect(new(only, port), stop);
        }

        using var needless = CancellationTokenSource.CreateLinkedTokenSource(stop);
        async Task<T> TryAsync(IPAddress address) => await connect(new(address, port), needless.Token);
        List<Task<T>> attempts = [];
        foreach (var address in addresses)
        {
            attempts.Add(TryAsync(address));
            await Task.WhenAny(attempts[^1], SuccessOrEndAsync(attempts), Task.Delay(AttemptDelay, needless.Token));
            if (attempts.Exists(attempt => attempt.IsCompletedSuccessfully) || stop.IsCancellationRequested)
            {
                break;
            }
        }

        var result = await SuccessOrEndAsync(attempts) ?? attempts[^1];
        await needless.CancelAsync();
        foreach (var other in attempts.Where(attempt => attempt != result))
        {
            await ((Task)other).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (other.IsCompletedSuccessfully)
            {
                (await other).Dispose();
            }
        }

        return await result;
    }

    // Returns the first attempt that succeeds, or null when all have failed.
    private static async Task<Task<T>?> SuccessOrEndAsync<T>(List<Task<T>> attempts)
    {
        await foreach (var ended in Task.WhenEach(attempts.ToArray()))
        {
            if (ended.IsCompletedSuccessfully)
            {
                return ended;
            }
        }

        return null;
    }
}
