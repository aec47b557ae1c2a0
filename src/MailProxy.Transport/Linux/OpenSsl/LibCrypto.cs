namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>Functions of OpenSSL's libcrypto for certificates, keys and errors. Functions and constants have the names of OpenSSL's manual.</summary>
internal static unsafe partial class LibCrypto
{
    public const string Name = "libcrypto";

    /// <summary>A wildcard in a certificate must be a whole label (RFC 6125 6.4.3).</summary>
    public const uint X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS = 4;

    public const int BIO_TYPE_SOURCE_SINK = 0x400;
    public const int BIO_FLAGS_READ = 0x1;
    public const int BIO_FLAGS_SHOULD_RETRY = 0x8;

    // The bits of an error that contain its reason, as in ERR_GET_REASON. For system errors, the reason is in other bits.
    private const ulong ReasonMask = 0x7FFFFF;

    static LibCrypto() => OpenSslFiles.ResolveImports();

    /// <summary>Returns the reason of the thread's last error, or 0 if there is none. Clears the thread's errors.</summary>
    public static int TakeReason()
    {
        var reason = (int)(ERR_peek_last_error() & ReasonMask);
        ERR_clear_error();
        return reason;
    }

    /// <summary>Returns the reason like <see cref="TakeReason()"/>, together with OpenSSL's text for the error.</summary>
    public static int TakeReason(out string words)
    {
        var error = ERR_peek_last_error();
        words = error == 0 ? "" : Marshal.PtrToStringUTF8(ERR_reason_error_string(error)) ?? "";
        ERR_clear_error();
        return (int)(error & ReasonMask);
    }

    /// <summary>Clears the thread's errors, as SSL_get_error(3) requires. Looking for one costs much less than clearing.</summary>
    public static void ForgetErrors()
    {
        if (ERR_peek_last_error() != 0)
        {
            ERR_clear_error();
        }
    }

    public static string TextOfVerifyError(int error) => Marshal.PtrToStringUTF8(X509_verify_cert_error_string(error)) ?? "";

    [LibraryImport(Name), SuppressGCTransition] public static partial void ERR_clear_error();
    [LibraryImport(Name), SuppressGCTransition] private static partial ulong ERR_peek_last_error();
    [LibraryImport(Name)] private static partial nint ERR_reason_error_string(ulong error);
    [LibraryImport(Name)] private static partial nint X509_verify_cert_error_string(nint error);
    [LibraryImport(Name)] public static partial int X509_STORE_CTX_get_error(nint verification);
    [LibraryImport(Name)] public static partial nint X509_STORE_CTX_get0_param(nint verification);
    [LibraryImport(Name)] public static partial nint X509_STORE_CTX_get0_untrusted(nint verification);
    [LibraryImport(Name)] public static partial nint X509_STORE_CTX_get0_chain(nint verification);
    [LibraryImport(Name)] public static partial nint X509_STORE_CTX_get_ex_data(nint verification, int index);
    [LibraryImport(Name)] public static partial nint X509_get0_notAfter(nint certificate);
    [LibraryImport(Name)] public static partial nint ASN1_TIME_set(nint target, long unixSeconds);
    [LibraryImport(Name)] public static partial int ASN1_TIME_diff(int* days, int* seconds, nint from, nint to);
    [LibraryImport(Name)] public static partial int X509_verify_cert(nint verification);
    [LibraryImport(Name)] public static partial long X509_VERIFY_PARAM_get_time(nint parameters);

    /// <summary>The peer's certificate, which OpenSSL owns: do not free it.</summary>
    [LibraryImport(Name)] public static partial nint X509_STORE_CTX_get0_cert(nint verification);

    /// <summary>The certificate at which verification stopped, which OpenSSL owns: do not free it.</summary>
    [LibraryImport(Name)] public static partial nint X509_STORE_CTX_get_current_cert(nint verification);

    [LibraryImport(Name)] public static partial SafeX509 d2i_X509(nint target, byte** octets, nint length);
    [LibraryImport(Name)] public static partial int i2d_X509(nint certificate, byte** target);
    [LibraryImport(Name)] public static partial void X509_free(nint certificate);
    [LibraryImport(Name)] public static partial nint d2i_AutoPrivateKey(nint target, byte** octets, nint length);
    [LibraryImport(Name)] public static partial void EVP_PKEY_free(nint key);
    [LibraryImport(Name)] public static partial int X509_STORE_add_cert(nint store, nint certificate);
    [LibraryImport(Name)] public static partial void X509_VERIFY_PARAM_set_time(nint parameters, long unixSeconds);
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int X509_VERIFY_PARAM_set1_host(nint parameters, string name, nuint length);
    [LibraryImport(Name)] public static partial void X509_VERIFY_PARAM_set_hostflags(nint parameters, uint flags);
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int X509_VERIFY_PARAM_set1_ip_asc(nint parameters, string address);
    [LibraryImport(Name)] public static partial int OPENSSL_sk_num(nint list);
    [LibraryImport(Name)] public static partial nint OPENSSL_sk_value(nint list, int index);
    [LibraryImport(Name)] public static partial byte* CRYPTO_malloc(nuint length, nint file, int line);
    [LibraryImport(Name)] public static partial int BIO_get_new_index();
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)] public static partial nint BIO_meth_new(int type, string name);
    [LibraryImport(Name)] public static partial int BIO_meth_set_read(nint method, delegate* unmanaged[Cdecl]<nint, byte*, int, int> read);
    [LibraryImport(Name)] public static partial int BIO_meth_set_write(nint method, delegate* unmanaged[Cdecl]<nint, byte*, int, int> write);
    [LibraryImport(Name)] public static partial int BIO_meth_set_ctrl(nint method, nint control);
    [LibraryImport(Name)] public static partial nint BIO_meth_get_ctrl(nint method);
    [LibraryImport(Name)] public static partial nint BIO_s_null();
    [LibraryImport(Name)] public static partial nint BIO_new(nint method);
    [LibraryImport(Name), SuppressGCTransition] public static partial void BIO_set_flags(nint bio, int flags);
    [LibraryImport(Name)] public static partial int EVP_default_properties_is_fips_enabled(nint library);
    [LibraryImport(Name)] public static partial nint OSSL_LIB_CTX_new();
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int OSSL_PROVIDER_add_builtin(nint library, string name, delegate* unmanaged[Cdecl]<nint, nint, nint*, nint*, int> load);
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)] public static partial nint OSSL_PROVIDER_load(nint library, string name);
    [LibraryImport(Name)] public static partial int OSSL_PROVIDER_do_all(nint library, delegate* unmanaged[Cdecl]<nint, nint, int> visit, nint argument);
    [LibraryImport(Name)] public static partial nint OSSL_PROVIDER_get0_name(nint provider);
    [LibraryImport(Name)] public static partial nint OSSL_PROVIDER_get0_provider_ctx(nint provider);
    [LibraryImport(Name)] public static partial nint OSSL_PROVIDER_query_operation(nint provider, int operation, int* isUncached);
    [LibraryImport(Name)] public static partial int OSSL_PROVIDER_get_capabilities(nint provider, nint name, nint callback, nint argument);
    [LibraryImport(Name)] public static partial ulong OpenSSL_version_num();
    [LibraryImport(Name, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint EVP_CIPHER_fetch(nint library, string name, nint properties);
    [LibraryImport(Name)] public static partial int EVP_CipherInit_ex(nint context, nint cipher, nint engine, byte* key, byte* vector, int isEncrypting);
    [LibraryImport(Name)] public static partial int EVP_MAC_init(nint context, byte* key, nuint length, OpenSslParameter* parameters);
}
