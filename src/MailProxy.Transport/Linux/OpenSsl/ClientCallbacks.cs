using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>OpenSSL's callbacks for TLS clients, which run on the thread that uses the session.</summary>
internal static unsafe class ClientCallbacks
{
    /// <summary>Sets the callbacks that pass certificates and new session tickets to a target object.</summary>
    /// <param name="target">The number of the target object in <see cref="CallbackTargets{T}"/>.</param>
    public static void Set(SafeSslContext context, nint target)
    {
        _ = SSL_CTX_set_ex_data(context, ApplicationData, target);
        _ = SSL_CTX_ctrl(context, SSL_CTRL_SET_SESS_CACHE_MODE, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL, 0);
        delegate* unmanaged[Cdecl]<nint, nint, int> newTicket = &OnNewTicket;
        SSL_CTX_sess_set_new_cb(context, (nint)newTicket);
        delegate* unmanaged[Cdecl]<nint, nint, int> certificate = &OnCertificate;
        SSL_CTX_set_cert_verify_callback(context, (nint)certificate, target);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnCertificate(nint verification, nint target) =>
        CallbackTargets<OpenSslClientContext>.Find(target)?.Verify(verification) == true ? 1 : 0;

    // TLS 1.3 servers send tickets after the handshake, so OpenSSL usually calls this during the first read. Returning 1 keeps the reference to the ticket, and
    // returning 0 releases it.
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnNewTicket(nint session, nint ticket)
    {
        var target = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), ApplicationData);
        if (SSL_SESSION_is_resumable(ticket) != 1 || CallbackTargets<OpenSslClientContext>.Find(target) is not { } context)
        {
            return 0;
        }

        context.Keep(session, ticket);
        return 1;
    }
}
