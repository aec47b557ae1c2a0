namespace MailProxy.Transport.Tls;

/// <summary>Finds out from SslStream's exception why a handshake failed. On Linux, OpenSSL's error is one of the inner exceptions.</summary>
internal static class SslStreamReason
{
    // OpenSSL's error numbers say which library failed (ERR_GET_LIB) and why. libssl has the number 20.
    private const int LibraryShift = 23;
    private const int LibrarySsl = 20;
    private const int ReasonMask = 0x7FFFFF;

    /// <summary>Returns a phrase in the same form as <see cref="TlsReasons"/>.</summary>
    public static string Of(Exception exception)
    {
        var last = exception;
        for (var cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is CryptographicException && cause.HResult >>> LibraryShift == LibrarySsl)
            {
                return TlsReasons.Of(cause.HResult & ReasonMask, cause.Message);
            }

            last = cause;
        }

        // If the first octets are not a TLS record, SslStream's exception has no inner exception and says "cannot determine the frame size".
        return last == exception && last is AuthenticationException && last.Message.Contains("frame", StringComparison.OrdinalIgnoreCase)
            ? TlsReasons.PlainText : last.Message;
    }
}
