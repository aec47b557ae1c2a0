using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>The ports of a store or relay in memory. <see cref="StoreSession"/> serves them.</summary>
internal sealed class TrustingStore : IDisposable
{
    private readonly List<TcpListener> _listeners = [];

    public TrustingStore(
        Plan plan, People people, ConcurrentQueue<Delivery> deliveries, bool hasTls, params string[] services)
    {
        foreach (var service in services)
        {
            var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            _listeners.Add(listener);
            Ports[service] = ((IPEndPoint)listener.LocalEndpoint).Port;
            _ = AcceptAsync(listener, async socket =>
            {
                using var wire = await Wire.AcceptAsync(socket, hasTls);
                await new StoreSession(wire, service, plan, people, deliveries).ServeAsync();
            });
        }
    }

    public Dictionary<string, int> Ports { get; } = [];

    /// <summary>Commands that a session could not understand.</summary>
    public ConcurrentQueue<Exception> Errors { get; } = new();

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private async Task AcceptAsync(TcpListener listener, Func<Socket, Task> serveAsync)
    {
        try
        {
            using var socket = await listener.AcceptSocketAsync();
            _ = Task.Run(() => AcceptAsync(listener, serveAsync));
            await serveAsync(socket);
        }
        catch (Exception exception)
            when (exception is IOException or SocketException or AuthenticationException or InvalidOperationException)
        {
            // The proxy has disconnected, or the store was disposed.
        }
        catch (Exception exception)
        {
            Errors.Enqueue(exception);
        }
    }
}

/// <summary>A message for one recipient, as a store or relay has accepted it.</summary>
/// <param name="Login">Who the store takes the client for, by AUTH or XCLIENT.</param>
/// <param name="Told">The latest XCLIENT and XFORWARD.</param>
/// <param name="Mailbox">The user who has the message, or the address to which it was relayed.</param>
internal sealed record Delivery(
    string Service, string? Login, string Told, string Sender, string Mailbox, string Text);
