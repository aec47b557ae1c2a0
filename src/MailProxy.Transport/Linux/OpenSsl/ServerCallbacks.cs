using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>The callbacks that OpenSSL calls during a server's TLS handshake. They run on the thread that uses the session.</summary>
internal static unsafe class ServerCallbacks
{
    /// <summary>Registers the callbacks for a context. The callbacks find the <see cref="OpenSslServerContext"/> by its number.</summary>
    /// <param name="target">The number of the OpenSslServerContext in <see cref="CallbackTargets{T}"/>.</param>
    /// <param name="hasProtocols">True to negotiate the application protocol (ALPN).</param>
    /// <param name="hasTickets">True to encrypt and decrypt session tickets.</param>
    /// <param name="hasStaples">True to send OCSP responses to clients that ask for them.</param>
    public static void Set(SafeSslContext context, nint target, bool hasProtocols, bool hasTickets, bool hasStaples)
    {
        _ = SSL_CTX_set_ex_data(context, ApplicationData, target);
        delegate* unmanaged[Cdecl]<nint, int*, nint, int> clientHello = &OnClientHello;
        SSL_CTX_set_client_hello_cb(context, (nint)clientHello, target);
        delegate* unmanaged[Cdecl]<nint, int*, nint, int> serverName = &OnServerName;
        _ = SSL_CTX_callback_ctrl(context, SSL_CTRL_SET_TLSEXT_SERVERNAME_CB, (nint)serverName);
        if (hasProtocols)
        {
            delegate* unmanaged[Cdecl]<nint, byte**, byte*, byte*, uint, nint, int> protocols = &OnApplicationProtocols;
            SSL_CTX_set_alpn_select_cb(context, (nint)protocols, target);
        }

        if (hasTickets)
        {
            delegate* unmanaged[Cdecl]<nint, byte*, byte*, nint, nint, int, int> ticketKey = &OnTicketKey;
            _ = SSL_CTX_set_tlsext_ticket_key_evp_cb(context, (nint)ticketKey);
        }

        if (hasStaples)
        {
            delegate* unmanaged[Cdecl]<nint, nint, int> status = &OnStatusRequest;
            _ = SSL_CTX_callback_ctrl(context, SSL_CTRL_SET_TLSEXT_STATUS_REQ_CB, (nint)status);
        }
    }

    // Selects the certificate. The client's ticket must be checked with the SSL context that belongs to the requested host name. This callback therefore
    // selects the context. The callback for server_name would be too late, because OpenSSL calls it after the ticket check.
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnClientHello(nint session, int* alert, nint target)
    {
        byte* extension = null;
        nuint length = 0;
        if (SSL_client_hello_get0_ext(session, TLSEXT_TYPE_server_name, &extension, &length) == 1
            && CallbackTargets<OpenSslServerContext>.Find(target) is { } context)
        {
            try
            {
                _ = SSL_set_SSL_CTX(session, context.Pick(ClientHelloName.Read(new ReadOnlySpan<byte>(extension, (int)length))));
            }
            catch (CryptographicException)
            {
                // OpenSSL has refused the certificate for this host name. The error is returned, because an exception in a callback would crash the process.
                return SSL_CLIENT_HELLO_ERROR;
            }
        }

        return SSL_CLIENT_HELLO_SUCCESS;
    }

    // Staples the OCSP response to the handshake (RFC 6066 8). OpenSSL gets a copy of the response, and frees that copy.
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnStatusRequest(nint session, nint unused)
    {
        var target = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), ApplicationData);
        var staple = CallbackTargets<OpenSslServerContext>.Find(target)?.StapleOf(SSL_get_certificate(session));
        var copy = staple is null ? null : LibCrypto.CRYPTO_malloc((nuint)staple.Length, 0, 0);
        if (copy is null)
        {
            return SSL_TLSEXT_ERR_NOACK;
        }

        staple.CopyTo(new Span<byte>(copy, staple!.Length));
        _ = SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_STATUS_REQ_OCSP_RESP, staple.Length, copy);
        return SSL_TLSEXT_ERR_OK;
    }

    // Accepts the client's host name, so that OpenSSL confirms it to the client and stores it in the session.
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnServerName(nint session, int* alert, nint unused) =>
        OpenSslSessionInfo.ServerNameOf(session) is null ? SSL_TLSEXT_ERR_NOACK : SSL_TLSEXT_ERR_OK;

    // Selects a protocol from the client's list, in the server's order of preference. Each entry of the client's list has a length (1 octet) and a name (RFC
    // 7301 3.1).
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnApplicationProtocols(nint session, byte** chosen, byte* chosenLength, byte* offered, uint length, nint target)
    {
        foreach (var ours in CallbackTargets<OpenSslServerContext>.Find(target)?.Protocols ?? [])
        {
            for (var at = 0u; at < length && at + 1 + offered[at] <= length; at += 1u + offered[at])
            {
                if (new ReadOnlySpan<byte>(offered + at + 1, offered[at]).SequenceEqual(ours))
                {
                    *chosen = offered + at + 1;
                    *chosenLength = offered[at];
                    return SSL_TLSEXT_ERR_OK;
                }
            }
        }

        return SSL_TLSEXT_ERR_ALERT_FATAL;
    }

    // Encrypts or decrypts a ticket. OpenSSL always uses the ticket callback of the context with which the session began, even if the client's host name
    // selects another context. So all contexts must have the same ticket keys.
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnTicketKey(nint session, byte* name, byte* vector, nint cipher, nint mac, int isSealing)
    {
        var target = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), ApplicationData);
        if (CallbackTargets<OpenSslServerContext>.Find(target)?.Tickets is not { } keys)
        {
            return 0;
        }

        return isSealing == 1
            ? TicketCipher.Seal(keys, name, vector, cipher, mac)
            : TicketCipher.Open(keys, SSL_version(session) == TLS1_3_VERSION, name, vector, cipher, mac);
    }
}
