using System.Net.Security;
using System.Net.Sockets;

namespace MailProxy.Store.Pairs;

/// <summary>
/// The connection between the nodes of a pair. It carries frames. A frame begins with one octet for its kind, followed by numbers and byte strings. A number
/// has 8 octets, little-endian. A byte string has a length and then its octets. One thread reads, and any thread may send. All calls block. Each side sends a
/// frame at least every second.
/// </summary>
internal sealed class PairWire : IDisposable
{
    /// <summary>The protocol version, which is the first number that each side sends.</summary>
    public const ulong Version = 2;

    private const int BufferOctets = 64 * 1024;

    private readonly Socket _socket;
    private readonly BinaryReader _reader;
    private readonly BinaryWriter _writer;
    private readonly Lock _sending = new();
    private readonly ManualResetEventSlim _closed = new();

    /// <param name="silence">The timeout after which a silent node counts as dead.</param>
    public PairWire(Socket socket, SslStream? tls, TimeSpan silence)
    {
        (_socket, socket.NoDelay, socket.ReceiveTimeout) = (socket, true, (int)silence.TotalMilliseconds);

        // Sending needs a timeout too, because a node whose disk hangs stops reading, but may still send heartbeats.
        socket.SendTimeout = 5 * socket.ReceiveTimeout;
        var stream = tls ?? (Stream)new NetworkStream(socket);
        _reader = new(new BufferedStream(stream, BufferOctets));
        _writer = new(new BufferedStream(stream, BufferOctets));
    }

    public Stream Input => _reader.BaseStream;

    public bool IsClosed => _closed.IsSet;

    /// <summary>True if an exception means that the connection has ended.</summary>
    public static bool IsEnd(Exception error) => error is IOException or SocketException or ObjectDisposedException;

    public static void Write(BinaryWriter writer, ReadOnlySpan<byte> octets)
    {
        writer.Write((ulong)octets.Length);
        writer.Write(octets);
    }

    /// <summary>Sends a frame. If that fails, the connection is closed, so that the reading thread notices it.</summary>
    public void Send(PairFrame kind, Action<BinaryWriter>? write = null)
    {
        lock (_sending)
        {
            var isSent = false;
            try
            {
                _writer.Write((byte)kind);
                write?.Invoke(_writer);
                _writer.Flush();
                isSent = true;
            }
            catch (Exception error) when (IsEnd(error))
            {
                // The error is ignored here, because the reading thread reports that the connection has ended.
            }
            finally
            {
                if (!isSent)
                {
                    Dispose();
                }
            }
        }
    }

    public void SendHello(PairHello hello) => Send(PairFrame.Hello, writer =>
    {
        writer.Write(Version);
        Write(writer, JsonSerializer.SerializeToUtf8Bytes(hello, HelloJson.Default.PairHello));
    });

    /// <exception cref="IOException">The connection has ended, or the other node has another version.</exception>
    public PairHello ReadHello()
    {
        try
        {
            return ReadFrame() == PairFrame.Hello && ReadNumber() == Version
                && JsonSerializer.Deserialize(ReadOctets(), HelloJson.Default.PairHello) is { } hello
                ? hello with { Name = hello.Name.ReplaceLineEndings(" ") } : throw new IOException("It has another version. Give both nodes the same version.");
        }
        catch (JsonException error)
        {
            throw new IOException("Its greeting is not valid.", error);
        }
        catch (EndOfStreamException error)
        {
            throw new IOException("It has closed the connection. Its log says why.", error);
        }
    }

    /// <summary>Starts a thread that sends a heartbeat every second while <paramref name="isWell"/> returns true.</summary>
    public void StartHeartbeat(Func<bool> isWell) => new Thread(() =>
    {
        while (!_closed.Wait(TimeSpan.FromSeconds(1)))
        {
            if (isWell())
            {
                Send(PairFrame.Heartbeat);
            }
        }
    })
    { IsBackground = true, Name = "pair heartbeat" }.Start();

    /// <summary>Reads the kind of the next frame that is not a heartbeat.</summary>
    public PairFrame ReadFrame()
    {
        while (true)
        {
            if ((PairFrame)_reader.ReadByte() is not PairFrame.Heartbeat and var kind)
            {
                return kind;
            }
        }
    }

    public ulong ReadNumber() => _reader.ReadUInt64();

    public byte[] ReadOctets()
    {
        var octets = ReadNumber() is var length && length <= (ulong)Array.MaxLength ? new byte[length] : throw new IOException("A frame is too long.");
        Input.ReadExactly(octets);
        return octets;
    }

    /// <summary>Closes the connection. Calls that are blocked on the connection return or throw.</summary>
    public void Dispose()
    {
        _closed.Set();
        _socket.Dispose();
    }
}
