namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// Functions of OpenSSL's libssl. Functions and constants have the names of OpenSSL's manual. The numbers are from openssl/ssl.h, tls1.h and sslerr.h, and
/// are part of the library's binary interface.
/// </summary>
internal static unsafe partial class LibSsl
{
    public const int SSL_ERROR_NONE = 0;
    public const int SSL_ERROR_WANT_READ = 2;
    public const int SSL_ERROR_ZERO_RETURN = 6;

    public const int SSL_R_CERTIFICATE_VERIFY_FAILED = 134;
    public const int SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE = 199;
    public const int SSL_R_NO_APPLICATION_PROTOCOL = 235;
    public const int SSL_R_UNEXPECTED_EOF_WHILE_READING = 294;
    public const int SSL_R_TLSV1_ALERT_NO_APPLICATION_PROTOCOL = 1120;

    public const int SSL_CTRL_MODE = 33;
    public const int SSL_CTRL_SET_SESS_CACHE_MODE = 44;
    public const int SSL_CTRL_SET_MAX_CERT_LIST = 51;
    public const int SSL_CTRL_SET_TLSEXT_SERVERNAME_CB = 53;
    public const int SSL_CTRL_SET_TLSEXT_HOSTNAME = 55;
    public const int SSL_CTRL_SET_TLSEXT_STATUS_REQ_CB = 63;
    public const int SSL_CTRL_SET_TLSEXT_STATUS_REQ_OCSP_RESP = 71;
    public const int SSL_CTRL_CHAIN_CERT = 89;
    public const int SSL_CTRL_SET_GROUPS_LIST = 92;
    public const int SSL_CTRL_BUILD_CERT_CHAIN = 105;
    public const int SSL_CTRL_SET_DH_AUTO = 118;
    public const int SSL_CTRL_GET_EXTMS_SUPPORT = 122;
    public const int SSL_CTRL_SET_MIN_PROTO_VERSION = 123;
    public const int SSL_CTRL_SET_MAX_PROTO_VERSION = 124;

    public const int SSL_SESS_CACHE_OFF = 0;
    public const int SSL_SESS_CACHE_CLIENT = 0x1;
    public const int SSL_SESS_CACHE_NO_INTERNAL = 0x300;

    public const int SSL_MODE_RELEASE_BUFFERS = 0x10;

    public const int SSL_BUILD_CHAIN_FLAG_NO_ROOT = 0x2;
    public const int SSL_BUILD_CHAIN_FLAG_IGNORE_ERROR = 0x8;

    public const int SSL_SENT_SHUTDOWN = 1;

    public const int TLS1_2_VERSION = 0x0303;
    public const int TLS1_3_VERSION = 0x0304;

    public const ulong SSL_OP_NO_TICKET = 1UL << 14;
    public const ulong SSL_OP_CIPHER_SERVER_PREFERENCE = 1UL << 22;
    public const ulong SSL_OP_NO_RENEGOTIATION = 1UL << 30;

    public const int SSL_VERIFY_PEER = 1;
    public const int SSL_VERIFY_FAIL_IF_NO_PEER_CERT = 2;

    public const int SSL_TLSEXT_ERR_OK = 0;
    public const int SSL_TLSEXT_ERR_ALERT_FATAL = 2;
    public const int SSL_TLSEXT_ERR_NOACK = 3;

    public const int SSL_CLIENT_HELLO_ERROR = 0;
    public const int SSL_CLIENT_HELLO_SUCCESS = 1;

    // The number of the extension server_name (RFC 6066 3).
    public const uint TLSEXT_TYPE_server_name = 0;
    public const int TLSEXT_NAMETYPE_host_name = 0;

    // OpenSSL reserves index 0 of the extra data for the application, as in SSL_CTX_set_app_data and SSL_set_app_data.
    public const int ApplicationData = 0;

    public const string Name = "libssl";

    /// <summary>Keeps OpenSSL usable while the process exits, because connections are still served during that time.</summary>
    public const ulong OPENSSL_INIT_NO_ATEXIT = 0x00080000;

    static LibSsl() => OpenSslFiles.ResolveImports();

    [LibraryImport(Name)] public static partial int OPENSSL_init_ssl(ulong options, nint settings);
    [LibraryImport(Name)] public static partial nint TLS_server_method();
    [LibraryImport(Name)] public static partial nint TLS_client_method();
    [LibraryImport(Name)] public static partial nint SSL_CTX_new_ex(nint library, nint properties, nint method);
    [LibraryImport(Name)] public static partial void SSL_CTX_free(nint context);
    [LibraryImport(Name)] public static partial nint SSL_CTX_ctrl(SafeSslContext context, int command, nint number, nint argument);
    [LibraryImport(Name)] public static partial nint SSL_CTX_callback_ctrl(SafeSslContext context, int command, nint callback);
    [LibraryImport(Name)] public static partial ulong SSL_CTX_set_options(SafeSslContext context, ulong options);
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)] public static partial int SSL_CTX_set_cipher_list(SafeSslContext context, string list);
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)] public static partial int SSL_CTX_set_ciphersuites(SafeSslContext context, string list);
    [LibraryImport(Name)] public static partial nint SSL_CTX_get_ciphers(SafeSslContext context);
    [LibraryImport(Name)] public static partial nint SSL_CTX_get0_certificate(SafeSslContext context);
    [LibraryImport(Name)] public static partial ushort SSL_CIPHER_get_protocol_id(nint cipher);
    [LibraryImport(Name)] public static partial int SSL_CTX_set_num_tickets(SafeSslContext context, nuint count);
    [LibraryImport(Name)] public static partial int SSL_CTX_use_certificate(SafeSslContext context, nint certificate);
    [LibraryImport(Name)] public static partial int SSL_CTX_use_PrivateKey(SafeSslContext context, nint key);
    [LibraryImport(Name)] public static partial nint SSL_CTX_get_cert_store(SafeSslContext context);
    [LibraryImport(Name)] public static partial int SSL_CTX_add_client_CA(SafeSslContext context, nint certificate);
    [LibraryImport(Name)] public static partial int SSL_CTX_set_default_verify_paths(SafeSslContext context);
    [LibraryImport(Name)] public static partial void SSL_CTX_set_verify(SafeSslContext context, int mode, nint callback);
    [LibraryImport(Name)] public static partial void SSL_CTX_set_cert_verify_callback(SafeSslContext context, nint callback, nint argument);
    [LibraryImport(Name)] public static partial void SSL_CTX_set_alpn_select_cb(SafeSslContext context, nint callback, nint argument);
    [LibraryImport(Name)] public static partial void SSL_CTX_set_client_hello_cb(SafeSslContext context, nint callback, nint argument);
    [LibraryImport(Name)] public static partial int SSL_CTX_set_tlsext_ticket_key_evp_cb(SafeSslContext context, nint callback);
    [LibraryImport(Name)] public static partial int SSL_CTX_set_session_id_context(SafeSslContext context, byte* name, uint length);
    [LibraryImport(Name)] public static partial nint SSL_CTX_set_timeout(SafeSslContext context, nint seconds);
    [LibraryImport(Name)] public static partial void SSL_CTX_sess_set_new_cb(SafeSslContext context, nint callback);
    [LibraryImport(Name)] public static partial int SSL_CTX_set_ex_data(SafeSslContext context, int index, nint data);
    [LibraryImport(Name)] public static partial nint SSL_CTX_get_ex_data(nint context, int index);
    [LibraryImport(Name)] public static partial nint SSL_get_SSL_CTX(nint session);
    [LibraryImport(Name)] public static partial nint SSL_new(SafeSslContext context);
    [LibraryImport(Name)] public static partial void SSL_free(nint session);
    [LibraryImport(Name)] public static partial void SSL_set_bio(nint session, nint reading, nint writing);
    [LibraryImport(Name)] public static partial void SSL_set_shutdown(nint session, int mode);
    [LibraryImport(Name)] public static partial int SSL_is_server(nint session);
    [LibraryImport(Name)] public static partial void SSL_set_accept_state(nint session);
    [LibraryImport(Name)] public static partial void SSL_set_connect_state(nint session);
    [LibraryImport(Name)] public static partial nint SSL_ctrl(nint session, int command, nint number, byte* argument);
    [LibraryImport(Name)] public static partial int SSL_set_alpn_protos(nint session, byte* list, uint length);
    [LibraryImport(Name)] public static partial nint SSL_set_SSL_CTX(nint session, SafeSslContext context);
    [LibraryImport(Name)] public static partial nint SSL_get0_param(nint session);
    [LibraryImport(Name)] public static partial int SSL_do_handshake(nint session);
    [LibraryImport(Name)] public static partial int SSL_read(nint session, byte* buffer, int length);
    [LibraryImport(Name)] public static partial int SSL_write(nint session, byte* buffer, int length);
    [LibraryImport(Name)] public static partial int SSL_shutdown(nint session);
    [LibraryImport(Name), SuppressGCTransition] public static partial int SSL_get_error(nint session, int result);

    /// <summary>Returns 0 (TLS_ST_BEFORE) if nothing was sent or received.</summary>
    [LibraryImport(Name)] public static partial int SSL_get_state(nint session);

    [LibraryImport(Name)] public static partial int SSL_version(nint session);
    [LibraryImport(Name)] public static partial nint SSL_get_current_cipher(nint session);
    [LibraryImport(Name)] public static partial nint SSL_CIPHER_standard_name(nint cipher);
    [LibraryImport(Name)] public static partial nint SSL_get_servername(nint session, int type);
    [LibraryImport(Name)] public static partial void SSL_get0_alpn_selected(nint session, byte** name, uint* length);
    [LibraryImport(Name)] public static partial SafeX509 SSL_get1_peer_certificate(nint session);
    [LibraryImport(Name)] public static partial nint SSL_get0_verified_chain(nint session);
    [LibraryImport(Name)] public static partial nint SSL_get_certificate(nint session);
    [LibraryImport(Name)]
    public static partial int SSL_export_keying_material(
        nint session, byte* target, nuint length, byte* label, nuint labelLength, byte* context, nuint contextLength, int usesContext);
    [LibraryImport(Name)] public static partial int SSL_client_hello_get0_ext(nint session, uint type, byte** value, nuint* length);
    [LibraryImport(Name)] public static partial int SSL_set_ex_data(nint session, int index, nint data);
    [LibraryImport(Name)] public static partial nint SSL_get_ex_data(nint session, int index);
    [LibraryImport(Name)] public static partial int SSL_get_ex_data_X509_STORE_CTX_idx();
    [LibraryImport(Name)] public static partial int SSL_session_reused(nint session);
    [LibraryImport(Name)] public static partial int SSL_set_session(nint session, SafeSslTicket ticket);
    [LibraryImport(Name)] public static partial nint SSL_get_session(nint session);
    [LibraryImport(Name)] public static partial int SSL_CTX_set_session_ticket_cb(SafeSslContext context, nint issuing, nint offered, nint argument);
    [LibraryImport(Name)] public static partial int SSL_SESSION_set1_ticket_appdata(nint ticket, void* data, nuint length);
    [LibraryImport(Name)] public static partial int SSL_SESSION_get0_ticket_appdata(nint ticket, void** data, nuint* length);
    [LibraryImport(Name)] public static partial void SSL_SESSION_free(nint ticket);
    [LibraryImport(Name)] public static partial int SSL_SESSION_is_resumable(nint ticket);
    [LibraryImport(Name)] public static partial nuint SSL_SESSION_get_ticket_lifetime_hint(nint ticket);
    [LibraryImport(Name)] public static partial int SSL_SESSION_get_protocol_version(nint ticket);
}
