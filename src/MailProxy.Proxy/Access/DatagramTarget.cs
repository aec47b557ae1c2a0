namespace MailProxy.Proxy.Access;

/// <summary>Sends each line as a datagram to journald or syslog.</summary>
/// <param name="name">The target's name in error messages.</param>
/// <param name="dial">Connects a new socket.</param>
/// <param name="textOf">Formats a line for the target.</param>
internal sealed class DatagramTarget(string name, Func<Socket> dial, Func<AccessLine, string, string> textOf) : IAccessTarget
{
    // RFC 5424 6.2.1: facility 2 (mail), severity 6 (informational).
    private const int Priority = (2 * 8) + 6;

    private Socket? _socket;

    /// <summary>This machine's journald (https://systemd.io/JOURNAL_NATIVE_PROTOCOL/).</summary>
    public static DatagramTarget Journal(string path = "/run/systemd/journal/socket") => new("journald", () => Dial(path), (line, json) => $"""
        MESSAGE={json}
        PRIORITY=6
        SYSLOG_FACILITY=2
        SYSLOG_IDENTIFIER=mailproxy
        MAILPROXY_SESSION={line.Session}
        MAILPROXY_USER={(line.User.Any(char.IsControl) ? "" : line.User)}

        """);

    /// <summary>This machine's syslog, which adds the time and the host's name itself.</summary>
    public static DatagramTarget Syslog(string path = "/dev/log") =>
        new("syslog", () => Dial(path), (_, json) => string.Create(CultureInfo.InvariantCulture, $"<{Priority}>mailproxy[{Environment.ProcessId}]: {json}"));

    /// <summary>A syslog server, by UDP (RFC 5424 and 5426).</summary>
    public static DatagramTarget Syslog(string host, int port, string node) => new(
        $"{host}:{port}",
        () =>
        {
            var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(host, port);
            return socket;
        },
        (line, json) => string.Create(
            CultureInfo.InvariantCulture,
            $"<{Priority}>1 {line.At.UtcDateTime:yyyy-MM-ddTHH:mm:ss.fffZ} {node} mailproxy {Environment.ProcessId} access - {json}"));

    public string? Write(AccessBatch batch)
    {
        try
        {
            _socket ??= dial();
            while (batch.Count > 0)
            {
                var (line, json) = batch.First;
                _socket.Send(Encoding.UTF8.GetBytes(textOf(line, json)));
                batch.Remove(1);
            }

            return null;
        }
        catch (SocketException exception)
        {
            // The next attempt connects again, because the service may have been restarted.
            _socket?.Dispose();
            _socket = null;
            return $"{name}: {exception.Message}";
        }
    }

    private static Socket Dial(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
