namespace MailProxy.Directory.Providers.Ldap;

/// <summary>Waits for the answer to a request that was sent by libldap directly.</summary>
internal static class LdapResults
{
    // Constants of ldap.h.
    private const int OptionDiagnostic = 0x0032;
    private const int All = 1;

    /// <summary>Returns the chain of all messages that answer a request. The caller must free it.</summary>
    /// <param name="what">The operation, for the error text.</param>
    /// <exception cref="LdapFaultException">No answer came.</exception>
    public static nint Await(nint handle, int id, TimeSpan limit, string what)
    {
        var time = LibLdap.TimeValue.Of(limit);
        switch (Result(handle, id, All, ref time, out var message))
        {
            case 0:
                throw new LdapFaultException(LdapFault.TimedOut, $"{what}: no answer in time");
            case < 0:
                Check(handle, LibLdap.ResultOf(handle) is var fault and not 0 ? fault : LdapFaults.ServerDown, what);
                break;
        }

        return message;
    }

    /// <summary>Throws if libldap itself has failed, for example because of the connection, TLS or memory.</summary>
    public static void Check(nint handle, int code, string what)
    {
        if (code == 0)
        {
            return;
        }

        var why = Marshal.PtrToStringUTF8(ErrorText(code));
        if (GetOption(handle, OptionDiagnostic, out var more) == 0 && more != 0)
        {
            why = $"{why} ({code}: {TakeText(more)})";
        }

        throw new LdapFaultException(LdapFaults.IsTimeOut(code) ? LdapFault.TimedOut : LdapFault.Unreachable, $"{what}: {why}");
    }

    /// <summary>Copies a text that libldap has allocated, and frees it.</summary>
    public static string TakeText(nint text)
    {
        var copy = Marshal.PtrToStringUTF8(text) ?? "";
        FreeMemory(text);
        return copy;
    }

    [DllImport(LibLdap.Name, EntryPoint = "ldap_parse_result")]
    public static extern int Parse(nint handle, nint message, out int code, nint matched, out nint text, nint referrals, out nint controls, int free);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_controls_free")]
    public static extern void FreeControls(nint controls);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_result")]
    private static extern int Result(nint handle, int id, int all, ref LibLdap.TimeValue limit, out nint message);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_memfree")]
    private static extern void FreeMemory(nint memory);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_err2string")]
    private static extern nint ErrorText(int code);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_get_option")]
    private static extern int GetOption(nint handle, int option, out nint value);

    /// <summary>The C type "struct berval".</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct Octets
    {
        public nint Length;
        public nint Start;
    }
}
