using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;
using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// A TLS session on a socket. The session's methods return the same values as those of <see cref="LinuxSocket"/>. Only the connection's thread may use the
/// session.
/// </summary>
internal sealed unsafe class OpenSslSession : IDisposable
{
    private static int _alive;

    private nint _session;
    private bool _isBroken;

    /// <summary>Creates the session and takes ownership of OpenSSL's SSL object.</summary>
    public OpenSslSession(nint session, int descriptor)
    {
        _session = session;
        Interlocked.Increment(ref _alive);
        _ = SSL_set_fd(session, descriptor);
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

    /// <summary>Continues the handshake. Returns null if the handshake must wait for the peer.</summary>
    /// <param name="fault">The reason for a failure; null if the handshake has not failed.</param>
    public TlsOutcome? Handshake(out OpenSslFault? fault)
    {
        fault = null;
        ERR_clear_error();
        var result = SSL_do_handshake(_session);
        if (result == 1)
        {
            return TlsOutcome.Done;
        }

        var error = SSL_get_error(_session, result);
        if (error is SSL_ERROR_WANT_READ or SSL_ERROR_WANT_WRITE)
        {
            return null;
        }

        _isBroken = true;
        var hasBegun = SSL_get_state(_session) != 0;
        var reason = TakeReason(out var words);
        fault = new OpenSslFault(error == SSL_ERROR_SSL ? reason : 0, words, hasBegun, VerifyCallback.Take());
        return error != SSL_ERROR_SSL
            ? TlsOutcome.Aborted
            : reason switch
            {
                SSL_R_CERTIFICATE_VERIFY_FAILED or SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE => TlsOutcome.CertificateRejected,
                SSL_R_NO_APPLICATION_PROTOCOL or SSL_R_TLSV1_ALERT_NO_APPLICATION_PROTOCOL => TlsOutcome.WrongApplicationProtocol,
                SSL_R_UNEXPECTED_EOF_WHILE_READING => TlsOutcome.Aborted,
                _ => TlsOutcome.HandshakeFailed,
            };
    }

    /// <summary>
    /// Reads decrypted octets. Returns 0 only after the peer's close_notify (RFC 8446 6.1). If the connection ends without close_notify, returns the same error
    /// as for a reset.
    /// </summary>
    public int Read(Span<byte> target)
    {
        ERR_clear_error();
        fixed (byte* start = target)
        {
            var read = SSL_read(_session, start, target.Length);
            return read > 0 ? read : Failure(read);
        }
    }

    /// <summary>Encrypts and sends octets. On success, returns the number of octets sent: at least one, but possibly not all.</summary>
    public int Write(ReadOnlySpan<byte> octets)
    {
        ERR_clear_error();
        fixed (byte* start = octets)
        {
            var written = SSL_write(_session, start, octets.Length);
            var result = written > 0 ? written : Failure(written);

            // After the peer's close_notify, OpenSSL reports a failed write as end of file (0), so that result is turned into an error.
            return result == 0 && !octets.IsEmpty ? -Errno.ConnectionReset : result;
        }
    }

    /// <summary>Sends close_notify, which ends only the sending direction.</summary>
    public int Shutdown()
    {
        if (_isBroken)
        {
            return -Errno.ConnectionReset;
        }

        ERR_clear_error();
        var result = SSL_shutdown(_session);
        return result >= 0 ? 0 : Failure(result);
    }

    public void Dispose()
    {
        if (_session != 0)
        {
            SSL_free(_session);
            _session = 0;
            Interlocked.Decrement(ref _alive);
        }
    }

    private int Failure(int result)
    {
        var errno = Marshal.GetLastPInvokeError();
        switch (SSL_get_error(_session, result))
        {
            case SSL_ERROR_WANT_READ or SSL_ERROR_WANT_WRITE:
                return LinuxSocket.WouldBlock;
            case SSL_ERROR_ZERO_RETURN:
                return 0;
            case SSL_ERROR_SYSCALL when errno is not 0 and not Errno.Again:
                _isBroken = true;
                return -errno;
            default:
                _isBroken = true;
                LateReason = TakeReason();
                return -Errno.ConnectionReset;
        }
    }
}
