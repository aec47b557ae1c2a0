using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;
using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// A TLS session on a socket. The session's methods return the same values as those of <see cref="LinuxSocket"/>. Only the connection's thread may use the
/// session.
/// </summary>
internal sealed unsafe class OpenSslSession : IDisposable
{
    // The most octets of data in a record (RFC 8446 5.1).
    private const int RecordOctets = 16 * 1024;

    private static int _alive;

    private readonly LinuxSocket _socket;
    private nint _session;

    // Encrypted octets that were received, but for which the reader had no room.
    private PooledOctets _kept;
    private RecordBudget _budget;
    private bool _hasDecrypted;
    private bool _isShutDown;

    // The result (-errno) of all further calls, or 0.
    private int _failure;

    /// <summary>Creates the session and takes ownership of OpenSSL's SSL object.</summary>
    public OpenSslSession(nint session, LinuxSocket socket)
    {
        (_session, _socket) = (session, socket);
        Interlocked.Increment(ref _alive);
        var bio = RecordBuffers.NewBio();
        SSL_set_bio(session, bio, bio);
    }

    /// <summary>
    /// The number of sessions in this process that are not freed yet. A session that is never disposed stays in this count, because it has no finalizer that
    /// would free it.
    /// </summary>
    public static int Alive => Volatile.Read(ref _alive);

    /// <summary>OpenSSL's SSL object, from which the result of the handshake is read.</summary>
    public nint Handle => _session;

    /// <summary>
    /// OpenSSL's error number (ERR_GET_REASON) if a TLS error ended the session after the handshake; otherwise 0. In TLS 1.3, for example, a server refuses a
    /// client's certificate only after the handshake.
    /// </summary>
    public int LateReason { get; private set; }

    /// <summary>True if all data up to the peer's close_notify was read.</summary>
    public bool HasReadEnd { get; private set; }

    /// <summary>True if a read may have a result even if the socket has no data.</summary>
    public bool IsReadable => _hasDecrypted || !_kept.IsEmpty || HasReadEnd || _failure != 0;

    /// <summary>True if the last write must wait for the peer. OpenSSL writes nothing while it has only a part of a message, such as a ticket.</summary>
    public bool WriteNeedsInput { get; private set; }

    /// <summary>True if this side has sent a part of its handshake.</summary>
    public bool HasSpoken { get; private set; }

    public bool IsFlooded => _budget.IsExceeded;

    public int KeptCapacity => _kept.Capacity;

    public bool IsServer => SSL_is_server(_session) != 0;

    /// <summary>Continues the handshake. Returns null if the handshake must wait for the peer's data.</summary>
    /// <param name="size">Gets a client's octets, and stops the handshake when it is exceeded. Null if the peer is a server.</param>
    /// <param name="fault">The reason for a failure; null if the handshake has not failed.</param>
    public TlsOutcome? Handshake(HandshakeSize? size, out OpenSslFault? fault)
    {
        var buffers = Begin();
        var error = SSL_ERROR_WANT_READ;

        // A server calls OpenSSL only when the client has sent something, because the first call allocates 60 KB.
        for (var speaksFirst = !IsServer && SSL_get_state(_session) == 0;
            error == SSL_ERROR_WANT_READ && size is not { IsExceeded: true } && (speaksFirst || (_socket.HasArrivals && Receive(buffers, RecordOctets)));
            speaksFirst = false)
        {
            size?.Received(buffers.Incoming.Span);
            error = SSL_get_error(_session, SSL_do_handshake(_session));
        }

        var hasFailed = error is not (SSL_ERROR_NONE or SSL_ERROR_WANT_READ) || _failure != 0;
        fault = hasFailed ? new OpenSslFault(TakeReason(out var words), words, SSL_get_state(_session) != 0, VerifyCallback.Take()) : null;
        _failure = hasFailed ? -Errno.ConnectionReset : 0;
        HasSpoken |= buffers.Outgoing.WrittenCount > 0;
        if (error == SSL_ERROR_NONE)
        {
            _budget.EndHandshake();
        }

        // If sending fails, the next read tells why: the peer may have left an alert.
        _ = End(buffers);
        return fault?.Outcome ?? (error == SSL_ERROR_NONE ? TlsOutcome.Done : null);
    }

    /// <summary>
    /// Reads decrypted octets. Returns 0 only after the peer's close_notify (RFC 8446 6.1). If the connection ends without close_notify, returns the same error
    /// as for a reset.
    /// </summary>
    public int Read(Span<byte> target)
    {
        var buffers = Begin();
        var (total, records) = (0, 0);

        // OpenSSL may hold a part of a record. With room left for that, a large target takes all that is received, and nothing must be kept.
        var most = Math.Clamp(target.Length - RecordOctets, RecordOctets, Reactor.SharedSize);
        fixed (byte* start = target)
        {
            for (var isFirst = true; total < target.Length && _failure == 0 && !HasReadEnd; isFirst = false)
            {
                if (!_hasDecrypted && buffers.Incoming.IsEmpty && !(total == 0 && (isFirst || _socket.HasArrivals) && Receive(buffers, most)))
                {
                    break;
                }

                var read = SSL_read(_session, start + total, target.Length - total);
                if (read <= 0)
                {
                    NoteEmptyRead(read);
                }

                total += Math.Max(read, 0);
                records += read > 0 ? 1 : 0;
                _hasDecrypted = total == target.Length;
            }
        }

        _budget.Delivered(total, records);
        _ = End(buffers);
        return total > 0 || HasReadEnd ? total : _failure != 0 ? _failure : LinuxSocket.WouldBlock;
    }

    /// <summary>Encrypts octets and hands them to the socket. On success, returns their number: at least one, but possibly not all.</summary>
    public int Write(ReadOnlySpan<byte> octets, bool isEndNext)
    {
        if (_failure != 0)
        {
            return _failure;
        }

        var buffers = Begin();
        int written;
        fixed (byte* start = octets)
        {
            do
            {
                written = SSL_write(_session, start, Math.Min(octets.Length, Reactor.SharedSize));
                WriteNeedsInput = written <= 0 && SSL_get_error(_session, written) == SSL_ERROR_WANT_READ;
            }
            while (WriteNeedsInput && _socket.HasArrivals && Receive(buffers, RecordOctets));
        }

        var result = written > 0 ? written : WriteNeedsInput && _failure == 0 ? LinuxSocket.WouldBlock : -Errno.ConnectionReset;
        return End(buffers, isEndNext) is < 0 and var error ? error : result;
    }

    /// <summary>Hands close_notify to the socket, once. The end of the sending direction must follow: the system holds the record back for it.</summary>
    public int Shutdown()
    {
        if (_isShutDown || _failure != 0)
        {
            return _failure;
        }

        var buffers = Begin();
        _isShutDown = SSL_shutdown(_session) >= 0;
        var sent = End(buffers, isEndNext: true);
        return _isShutDown ? sent : -Errno.ConnectionReset;
    }

    public void Dispose()
    {
        if (_session != 0)
        {
            // Otherwise OpenSSL would void the ticket of a connection that ends without close_notify. RFC 5246 7.2.1 does not ask for that.
            SSL_set_shutdown(_session, SSL_SENT_SHUTDOWN);
            SSL_free(_session);
            (_session, _failure) = (0, -Errno.ConnectionAborted);
            _kept.Clear(_socket.Reactor.Buffers);
            Interlocked.Decrement(ref _alive);
        }
    }

    private RecordBuffers Begin()
    {
        ForgetErrors();
        var buffers = _socket.Reactor.Records;
        buffers.Incoming = _kept.Memory;
        buffers.Outgoing.ResetWrittenCount();
        return buffers;
    }

    // Call this only when OpenSSL has read all earlier octets. Returns true if there are new ones.
    private bool Receive(RecordBuffers buffers, int most)
    {
        _kept.Clear(_socket.Reactor.Buffers);
        if (!_budget.MayReceive(_socket.Reactor.Time))
        {
            _failure = -Errno.ConnectionReset;
            return false;
        }

        // A peer can make OpenSSL answer, with alerts that refuse a renegotiation. That must not fill the memory.
        var received = buffers.Outgoing.WrittenCount + _socket.UnsentOctets > 4 * Reactor.SharedSize
            ? -Errno.NoBuffers
            : _socket.ReceiveClear(buffers.Room.AsSpan(0, most));
        if (received > 0)
        {
            buffers.Incoming = buffers.Room.AsMemory(0, received);
            _budget.Received(buffers.Incoming.Span);
        }
        else if (received != LinuxSocket.WouldBlock)
        {
            (_failure, LateReason) = received == 0 ? (-Errno.ConnectionReset, SSL_R_UNEXPECTED_EOF_WHILE_READING) : (received, 0);
        }

        return received > 0;
    }

    // Keeps what OpenSSL has not read, and sends what it has written. Returns 0 or -errno.
    private int End(RecordBuffers buffers, bool isEndNext = false)
    {
        if (_kept.IsEmpty)
        {
            _kept.Add(buffers.Incoming.Span, _socket.Reactor.Buffers);
        }
        else
        {
            _kept.Remove(_kept.Length - buffers.Incoming.Length, _socket.Reactor.Buffers);
        }

        return buffers.Outgoing.WrittenCount == 0 ? 0 : _socket.SendRecords(buffers.Outgoing.WrittenSpan, isEndNext);
    }

    private void NoteEmptyRead(int result)
    {
        var error = SSL_get_error(_session, result);
        HasReadEnd = error == SSL_ERROR_ZERO_RETURN;
        if (!HasReadEnd && error != SSL_ERROR_WANT_READ)
        {
            (_failure, LateReason) = (-Errno.ConnectionReset, TakeReason());
        }
    }
}
