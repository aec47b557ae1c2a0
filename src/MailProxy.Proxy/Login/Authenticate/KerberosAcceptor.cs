using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>Sets the keytab with which clients' Kerberos tickets are checked, and maps Kerberos principals to user names.</summary>
/// <param name="realms">
/// The accepted realms. Each entry is <c>REALM=domain</c> or only <c>REALM</c>. The domain is the mail domain of the realm's users. If the entry has no domain,
/// the realm's name in lower case is used.
/// </param>
public sealed class KerberosAcceptor(IEnumerable<string> realms)
{
    internal const string Library = "libgssapi_krb5.so.2";

    private readonly Dictionary<string, string> _domains = realms.Select(realm => realm.Split('=', 2, StringSplitOptions.TrimEntries))
        .DistinctBy(parts => parts[0]).ToDictionary(parts => parts[0], parts => parts[^1].ToLowerInvariant(), StringComparer.Ordinal);

    /// <summary>A sentence that says why this system cannot check tickets, or null if it can.</summary>
    public static string? Problem => OperatingSystem.IsLinux() && NativeLibrary.TryLoad(Library, out _)
        ? null
        : $"this needs Linux with {Library}; on Debian, install libgssapi-krb5-2.";

    /// <summary>Sets the keytab file for the whole process. The library reads the file for each login, so new keys need no reload.</summary>
    public static void UseKeytab(string path) => _ = Register("FILE:" + path);

    /// <summary>
    /// Returns the user name for a principal. Returns null if the realm is not accepted, or for a service principal such as <c>host/mail@EXAMPLE.ORG</c>.
    /// </summary>
    internal string? UserOf(string principal) =>
        principal.Split('@') is [{ Length: > 0 } name, var realm] && !name.AsSpan().ContainsAny('/', '\\') && _domains.TryGetValue(realm, out var domain)
            ? $"{name}@{domain}"
            : null;

    [DllImport(Library, EntryPoint = "krb5_gss_register_acceptor_identity")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint Register([MarshalAs(UnmanagedType.LPUTF8Str)] string keytab);
}
