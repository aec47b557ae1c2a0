namespace MailProxy.Transport.Linux;

/// <summary>
/// Listening sockets that a service manager has opened for this process (sd_listen_fds(3)). They stay open while the process restarts, so new clients wait
/// instead of being refused.
/// </summary>
public sealed class GivenSockets
{
    // Descriptors 0 to 2 are standard input, output and error.
    private const int FirstDescriptor = 3;

    private readonly List<(int Descriptor, IPEndPoint EndPoint)> _sockets;

    /// <param name="descriptors">Listening TCP sockets. They are never closed.</param>
    /// <exception cref="IOException">A descriptor is not a listening TCP socket.</exception>
    public GivenSockets(IEnumerable<int> descriptors) => _sockets = [.. descriptors.Select(descriptor => (descriptor, ListeningSocket.Adopt(descriptor)))];

    public static GivenSockets None { get; } = new([]);

    public IEnumerable<IPEndPoint> EndPoints => _sockets.Select(socket => socket.EndPoint);

    /// <summary>
    /// Returns the sockets that the environment variable LISTEN_FDS announces. Returns none if LISTEN_PID names another process, such as the parent.
    /// </summary>
    /// <exception cref="IOException">A descriptor is not a listening TCP socket.</exception>
    public static GivenSockets OfProcess() => OperatingSystem.IsLinux() && NumberIn("LISTEN_PID") == Environment.ProcessId
        ? new GivenSockets(Enumerable.Range(FirstDescriptor, NumberIn("LISTEN_FDS")))
        : None;

    /// <summary>Finds the service manager's socket for a listener, and returns its address. Returns null if the listener must open its own socket.</summary>
    public IPEndPoint? For(IPEndPoint listener) => Find(listener)?.EndPoint;

    // With "ListenStream=993", systemd opens one dual-stack socket on [::]. That socket is also used for a listener on 0.0.0.0.
    internal (int Descriptor, IPEndPoint EndPoint)? Find(IPEndPoint listener)
    {
        var index = _sockets.FindIndex(socket => socket.EndPoint.Equals(listener));
        if (index < 0 && listener.Address.Equals(IPAddress.Any))
        {
            index = _sockets.FindIndex(socket => socket.EndPoint.Equals(new IPEndPoint(IPAddress.IPv6Any, listener.Port)));
        }

        return index < 0 ? null : _sockets[index];
    }

    private static int NumberIn(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
