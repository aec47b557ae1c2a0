using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// OpenSSL's library context for TLS clients. For each certificate that a server sends, OpenSSL before 3.2 searches through some forty key decoders. This
/// context has all algorithms of the default provider, but only the decoders for the keys of certificates (provider-base(7)).
/// </summary>
internal static unsafe class ClientLibrary
{
    private const string Provider = "mailproxy";
    private const ulong CachesDecoders = 0x3020_0000;

    // OSSL_FUNC_PROVIDER_QUERY_OPERATION, OSSL_FUNC_PROVIDER_GET_CAPABILITIES and OSSL_OP_DECODER of core_dispatch.h.
    private const int QueryOperation = 1027;
    private const int GetCapabilities = 1030;
    private const int Decoding = 21;

    private static readonly string[] SigningKeys = ["RSA", "RSA-PSS", "EC", "ED25519", "ED448", "DSA", "SM2"];
    private static readonly Lazy<nint> Created = new(Create);

    private static nint _default;
    private static Algorithm* _decoders;

    /// <summary>The context, which lives as long as the process. 0 stands for OpenSSL's own.</summary>
    public static nint Handle => Created.Value;

    private static nint Create()
    {
        // An operator who has configured another provider, such as that for FIPS, gets exactly what was configured.
        if (OpenSSL_version_num() >= CachesDecoders || EVP_default_properties_is_fips_enabled(0) != 0 || OSSL_PROVIDER_do_all(0, &OnProvider, 0) != 1
            || _default == 0)
        {
            return 0;
        }

        var (decoders, isUncached) = (new List<Algorithm>(), 0);
        for (var one = (Algorithm*)OSSL_PROVIDER_query_operation(_default, Decoding, &isUncached); one is not null && one->Names != 0; one++)
        {
            if (SigningKeys.Contains(Marshal.PtrToStringUTF8(one->Names)!.Split(':')[0])
                && Marshal.PtrToStringUTF8(one->Properties)!.Contains("structure=SubjectPublicKeyInfo", StringComparison.Ordinal))
            {
                decoders.Add(*one);
            }
        }

        _decoders = KeepForEver<Algorithm>([.. decoders, default]);
        var library = decoders.Count == 0 ? 0 : OSSL_LIB_CTX_new();
        return library != 0 && OSSL_PROVIDER_add_builtin(library, Provider, &OnLoad) == 1 && OSSL_PROVIDER_load(library, Provider) != 0 ? library : 0;
    }

    private static T* KeepForEver<T>(ReadOnlySpan<T> table)
        where T : unmanaged
    {
        var copy = (T*)NativeMemory.Alloc((nuint)table.Length, (nuint)sizeof(T));
        table.CopyTo(new Span<T>(copy, table.Length));
        return copy;
    }

    // .NET loads the provider "legacy" for some old formats. TLS needs nothing of it.
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnProvider(nint provider, nint unused)
    {
        var name = Marshal.PtrToStringUTF8(OSSL_PROVIDER_get0_name(provider));
        _default = name == "default" ? provider : _default;
        return name is "default" or "legacy" ? 1 : 0;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnLoad(nint core, nint coreFunctions, nint* functions, nint* context)
    {
        delegate* unmanaged[Cdecl]<nint, int, int*, nint> query = &OnQuery;
        delegate* unmanaged[Cdecl]<nint, nint, nint, nint, int> capabilities = &OnCapabilities;
        *functions = (nint)KeepForEver<Dispatch>([new(QueryOperation, (nint)query), new(GetCapabilities, (nint)capabilities), default]);
        *context = OSSL_PROVIDER_get0_provider_ctx(_default);
        return 1;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static nint OnQuery(nint context, int operation, int* isUncached)
    {
        *isUncached = 0;
        return operation == Decoding ? (nint)_decoders : OSSL_PROVIDER_query_operation(_default, operation, isUncached);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnCapabilities(nint context, nint name, nint callback, nint argument) =>
        OSSL_PROVIDER_get_capabilities(_default, name, callback, argument);

    // OSSL_ALGORITHM and OSSL_DISPATCH of core.h.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Algorithm(nint Names, nint Properties, nint Functions, nint Description);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Dispatch(int Id, nint Function);
}
