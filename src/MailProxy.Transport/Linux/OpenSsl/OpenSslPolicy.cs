using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;
using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>Applies a <see cref="TlsPolicy"/> to an OpenSSL context.</summary>
[SuppressMessage("Security", "CA5398", Justification = "The operator chooses among the versions that are safe.")]
internal static unsafe class OpenSslPolicy
{
    /// <summary>Returns an error for each setting that OpenSSL refuses.</summary>
    public static List<string> Apply(SafeSslContext context, TlsPolicy policy)
    {
        _ = SSL_CTX_ctrl(context, SSL_CTRL_SET_MIN_PROTO_VERSION, policy.Versions.HasFlag(SslProtocols.Tls12) ? TLS1_2_VERSION : TLS1_3_VERSION, 0);
        _ = SSL_CTX_ctrl(context, SSL_CTRL_SET_MAX_PROTO_VERSION, policy.Versions.HasFlag(SslProtocols.Tls13) ? TLS1_3_VERSION : TLS1_2_VERSION, 0);
        _ = SSL_CTX_set_options(context, policy.PrefersOwnOrder ? SSL_OP_CIPHER_SERVER_PREFERENCE : 0);

        // The DHE ciphers need a group. OpenSSL takes a well-known one that is as strong as the certificate's key.
        _ = SSL_CTX_ctrl(context, SSL_CTRL_SET_DH_AUTO, 1, 0);
        var errors = new List<string>();

        // Ciphers without authentication (aNULL) or without encryption (eNULL) are always excluded, whatever the operator has configured.
        if (policy.Ciphers is { } ciphers && SSL_CTX_set_cipher_list(context, $"{ciphers}:!aNULL:!eNULL") != 1)
        {
            errors.Add($"{nameof(policy.Ciphers)}: '{ciphers}' selects no cipher of TLS 1.2. To list them: openssl ciphers -s -tls1_2");
        }

        // Each name is tested separately, because OpenSSL silently skips unknown names in a list.
        if (policy.CipherSuites is { } suites
            && suites.Split(':').Append(suites).FirstOrDefault(name => name.Length == 0 || SSL_CTX_set_ciphersuites(context, name) != 1) is { } unknown)
        {
            errors.Add($"{nameof(policy.CipherSuites)}: '{unknown}' is no cipher suite of TLS 1.3. To list them: openssl ciphers -s -tls1_3");
        }

        fixed (byte* curves = Encoding.UTF8.GetBytes(policy.Curves + '\0'))
        {
            if (policy.Curves is not null && SSL_CTX_ctrl(context, SSL_CTRL_SET_GROUPS_LIST, 0, (nint)curves) != 1)
            {
                errors.Add($"{nameof(policy.Curves)}: this system's OpenSSL does not know all of '{policy.Curves}'. X25519MLKEM768 needs version 3.5.");
            }
        }

        ERR_clear_error();
        return errors;
    }

    public static List<string> Validate(TlsPolicy policy)
    {
        using var context = SafeSslContext.Create(TLS_server_method());
        return Apply(context, policy);
    }

    /// <summary>Returns the cipher suites of TLS 1.2 and 1.3, in the server's order of preference.</summary>
    public static List<TlsCipherSuite> SuitesOf(TlsPolicy policy)
    {
        using var context = SafeSslContext.Create(TLS_server_method());
        _ = Apply(context, policy);
        var all = SSL_CTX_get_ciphers(context);
        return [.. Enumerable.Range(0, OPENSSL_sk_num(all)).Select(index => (TlsCipherSuite)SSL_CIPHER_get_protocol_id(OPENSSL_sk_value(all, index)))];
    }
}
