using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// Writes <see cref="VerifiedUntil"/> into the tickets of a server that asks for client certificates, and ignores a ticket after that time. The client then
/// makes a full handshake, in which its certificate is verified again.
/// </summary>
internal static unsafe class ClientTicketCallbacks
{
    // The statuses and results of SSL_CTX_set_session_ticket_cb(3).
    private const int Decrypted = 5;
    private const int DecryptedAndDue = 6;
    private const int IgnoreAndRenew = 2;
    private const int Use = 3;
    private const int UseAndRenew = 4;

    /// <param name="target">The number of the OpenSslServerContext in <see cref="CallbackTargets{T}"/>.</param>
    public static void Set(SafeSslContext context, nint target)
    {
        delegate* unmanaged[Cdecl]<nint, nint, int> issuing = &OnIssuing;
        delegate* unmanaged[Cdecl]<nint, nint, byte*, nuint, int, nint, int> offered = &OnOffered;
        _ = SSL_CTX_set_session_ticket_cb(context, (nint)issuing, (nint)offered, target);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnIssuing(nint session, nint target)
    {
        // OpenSSL copies the time from the ticket with which the client has resumed.
        if (SSL_session_reused(session) == 1 || CallbackTargets<OpenSslServerContext>.Find(target) is not { } context)
        {
            return 1;
        }

        var until = VerifiedUntil.Of(VerifiedUntil.ExpiryOf(SSL_get0_verified_chain(session)), context.Now);
        return SSL_SESSION_set1_ticket_appdata(SSL_get_session(session), &until, sizeof(long));
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnOffered(nint session, nint ticket, byte* keyName, nuint keyNameLength, int status, nint target)
    {
        if (status is not (Decrypted or DecryptedAndDue) || CallbackTargets<OpenSslServerContext>.Find(target) is not { } context)
        {
            return IgnoreAndRenew;
        }

        void* until = null;
        nuint length = 0;
        _ = SSL_SESSION_get0_ticket_appdata(ticket, &until, &length);
        if (length != sizeof(long) || context.Now.ToUnixTimeSeconds() >= Unsafe.ReadUnaligned<long>(until))
        {
            return IgnoreAndRenew;
        }

        return status == Decrypted ? Use : UseAndRenew;
    }
}
