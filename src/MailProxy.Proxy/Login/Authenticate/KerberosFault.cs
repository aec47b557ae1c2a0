using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>
/// Finds out why the Kerberos library refuses a ticket. .NET drops the library's reason, so the ticket is given to the library again (RFC 2744).
/// </summary>
internal static class KerberosFault
{
    private const string Library = KerberosAcceptor.Library;
    private const int ToAccept = 2;
    private const int MajorStatus = 1;
    private const int MinorStatus = 2;
    private const int LongestReason = 300;

    // These error numbers of Linux come from the proxy's own files, such as the replay cache:
    // EPERM, ENOENT, EIO, EACCES, ENOTDIR, EISDIR, ENFILE, EMFILE, ENOSPC, EROFS, ELOOP and EDQUOT.
    private static readonly uint[] OfFiles = [1, 2, 5, 13, 20, 21, 23, 24, 28, 30, 40, 122];

    private static readonly nint OnlyKerberos = Marshal.ReadIntPtr(NativeLibrary.GetExport(NativeLibrary.Load(Library), "gss_mech_set_krb5"));

    /// <summary>Returns a temporary failure if the cause is on this machine. Blocks, because the library reads and writes files.</summary>
    public static FailureReport Of(byte[] ticket)
    {
        var major = Acquire(out var minor, 0, 0, OnlyKerberos, ToAccept, out var keys, 0, 0);
        if (major != 0)
        {
            return Own($"{Reason(major, minor)}. Check Authentication:Kerberos:KeytabFile");
        }

        var pinned = GCHandle.Alloc(ticket, GCHandleType.Pinned);
        nint context = 0;
        major = Accept(out minor, ref context, keys, new Octets(ticket.Length, pinned.AddrOfPinnedObject()), 0, 0, 0, out var answer, 0, 0, 0);
        pinned.Free();
        var reason = major == 0 ? "" : Reason(major, minor);
        _ = ReleaseBuffer(out _, ref answer);
        _ = DeleteContext(out _, ref context, 0);
        _ = ReleaseKeys(out _, ref keys);
        return major == 0 ? Own("the library failed at the first attempt, but not at the second")
            : OfFiles.Contains(minor) ? Own($"{reason}. The proxy must be able to write its replay cache in /var/tmp, or in the folder KRB5RCACHEDIR")
            : new FailureReport(ProxyFailure.BadCredentials, $"the Kerberos ticket is refused: {reason}", null);
    }

    private static FailureReport Own(string reason) => new(ProxyFailure.DirectoryUnavailable, $"Kerberos tickets cannot be checked: {reason}", null);

    // The text may quote a name from the client's ticket.
    private static string Reason(uint major, uint minor)
    {
        uint more = 0;
        _ = Display(out _, minor == 0 ? major : minor, minor == 0 ? MajorStatus : MinorStatus, 0, ref more, out var text);
        var reason = text.Start == 0 ? $"status {major}, {minor}" : Marshal.PtrToStringUTF8(text.Start, (int)Math.Min(text.Length, LongestReason));
        _ = ReleaseBuffer(out _, ref text);
        return string.Concat(reason.Where(character => !char.IsControl(character)));
    }

    [DllImport(Library, EntryPoint = "gss_acquire_cred")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint Acquire(out uint minor, nint name, uint seconds, nint mechanisms, int usage, out nint keys, nint actual, nint left);

    [DllImport(Library, EntryPoint = "gss_accept_sec_context")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint Accept(
        out uint minor, ref nint context, nint keys, in Octets ticket, nint bindings, nint client, nint mechanism, out Octets answer, nint flags, nint left,
        nint delegated);

    [DllImport(Library, EntryPoint = "gss_display_status")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint Display(out uint minor, uint status, int kind, nint mechanism, ref uint more, out Octets text);

    [DllImport(Library, EntryPoint = "gss_release_buffer")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint ReleaseBuffer(out uint minor, ref Octets buffer);

    [DllImport(Library, EntryPoint = "gss_delete_sec_context")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint DeleteContext(out uint minor, ref nint context, nint token);

    [DllImport(Library, EntryPoint = "gss_release_cred")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern uint ReleaseKeys(out uint minor, ref nint keys);

    // gss_buffer_desc
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Octets(nint Length, nint Start);
}
