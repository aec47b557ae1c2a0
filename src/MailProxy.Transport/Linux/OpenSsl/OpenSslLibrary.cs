using System.Reflection;
using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;
using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>Checks this system's OpenSSL before the first handshake.</summary>
internal static class OpenSslLibrary
{
    private const string Advice = "install OpenSSL 3 or 4 (on Debian the package libssl3) or use Transport: portable.";

    // OPENSSL_VERSION_NUMBER of 3.0.0: major (4 bits), minor (8), zero (8), patch (8), zero (4).
    private const ulong Oldest = 0x3000_0000;

    private static readonly Type[] Bindings = [typeof(LibSsl), typeof(LibCrypto)];

    /// <summary>
    /// All OpenSSL functions that the transport calls, each with its library. The list is made from the functions' declarations, so it is complete.
    /// </summary>
    public static IReadOnlyList<(string Library, string Name)> Entries { get; } =
    [
        .. (from binding in Bindings
            from method in binding.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            let import = method.GetCustomAttribute<DllImportAttribute>()
            where import is not null
            select (import.Value, import.EntryPoint ?? method.Name)).Distinct(),
    ];

    /// <summary>Returns a sentence for the operator that says why OpenSSL cannot be used, or null if it can be used.</summary>
    public static string? Find()
    {
        var loaded = new Dictionary<string, nint>();
        foreach (var library in new[] { LibSsl.Name, LibCrypto.Name })
        {
            if (!NativeLibrary.TryLoad(OpenSslFiles.Of(library), out var handle))
            {
                return $"{OpenSslFiles.Of(library)} was not found; {Advice}";
            }

            loaded[library] = handle;
        }

        return ProblemWith((library, name) => NativeLibrary.TryGetExport(loaded[library], name, out _), OpenSSL_version_num)
            ?? (OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, 0) == 1 ? null : $"OpenSSL does not start (see its configuration, openssl.cnf); {Advice}");
    }

    /// <summary>Returns a sentence that says why an OpenSSL cannot be used, or null if it can be used.</summary>
    /// <param name="has">Takes the names of an OpenSSL library and of a function. Returns true if the library has that function.</param>
    /// <param name="version">Returns OpenSSL's version number.</param>
    public static string? ProblemWith(Func<string, string, bool> has, Func<ulong> version)
    {
        // The functions are checked first, because the version is read with one of them.
        var missing = Entries.Where(entry => !has(entry.Library, entry.Name)).Select(entry => entry.Name).ToList();
        if (missing.Count > 0)
        {
            return $"This system's OpenSSL lacks {missing[0]}{(missing.Count > 1 ? $" and {missing.Count - 1} more" : "")}; {Advice}";
        }

        var number = version();
        return number >= Oldest ? null : $"This system's OpenSSL is version {number >> 28}.{(number >> 20) & 0xFF}; {Advice}";
    }
}
