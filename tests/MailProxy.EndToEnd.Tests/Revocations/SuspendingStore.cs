using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MailProxy.EndToEnd.Tests.Revocations;

/// <summary>An IMAP store that accepts each login until its users are suspended.</summary>
internal sealed class SuspendingStore : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private volatile string _verdict = "OK [CAPABILITY IMAP4rev1] in";
    private volatile string _greeting = "* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store";

    public SuspendingStore()
    {
        _listener.Start();
        _ = ServeAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Suspend() => _verdict = "NO [CONTACTADMIN] Suspended";

    public void Stop() => _greeting = "* BYE down";

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync()
    {
        try
        {
            using var client = await _listener.AcceptTcpClientAsync();
            _ = Task.Run(ServeAsync);
            using var reader = new StreamReader(client.GetStream());
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{_greeting}\r\n"));
            while ((await reader.ReadLineAsync())?.Split(' ') is [var tag, var verb, ..])
            {
                await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{tag} {(verb is "AUTHENTICATE" or "LOGIN" ? _verdict : "OK done")}\r\n"));
                if (verb == "LOGOUT")
                {
                    return;
                }
            }
        }
        catch (Exception exception) when (exception is IOException or SocketException or InvalidOperationException)
        {
            // The proxy has disconnected, or the test is over.
        }
    }
}
