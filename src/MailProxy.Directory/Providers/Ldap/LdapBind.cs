namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Checks a user's password by a simple bind (RFC 4513 5.1.3). Some servers report locked accounts and expired passwords only in the controls of the answer.
/// System.DirectoryServices.Protocols does not return the controls of an answer to a bind, so this class calls libldap directly.
/// </summary>
internal static class LdapBind
{
    // Constants of ldap.h.
    private const int OptionDiagnostic = 0x0032;
    private const int All = 1;

    // The control "password expired" (draft-vchu-ldap-pwd-policy), which 389 Directory Server sends after a login with an expired password.
    private const string ExpiredOid = "2.16.840.1.113730.3.4.4";

    // The control that asks for the state of the password policy. All requests can share this control, because libldap only reads it. The control's memory is
    // never freed.
    private static readonly nint Request = PolicyRequest();

    /// <summary>Checks the password, and blocks until the server answers.</summary>
    /// <param name="dn">The distinguished name (DN) of the user's entry, which must not be empty.</param>
    /// <param name="password">The password, which must not be empty or contain a NUL.</param>
    public static BindAnswer Ask(LdapConnection connection, string dn, string password, TimeSpan limit)
    {
        var handle = LdapSocket.HandleOf(connection);
        var octets = Encoding.UTF8.GetBytes(password);
        var pinned = GCHandle.Alloc(octets, GCHandleType.Pinned);
        int id;
        try
        {
            var credentials = new Octets { Length = octets.Length, Start = pinned.AddrOfPinnedObject() };
            Check(handle, SaslBind(handle, dn, 0, ref credentials, Request, 0, out id), dn);
        }
        finally
        {
            Array.Clear(octets);
            pinned.Free();
        }

        var time = LibLdap.TimeValue.Of(limit);
        switch (Result(handle, id, All, ref time, out var message))
        {
            case 0:
                throw new LdapFaultException(LdapFault.TimedOut, $"cannot bind as {dn}: no answer in time");
            case < 0:
                Check(handle, LibLdap.ResultOf(handle) is var fault and not 0 ? fault : LdapFaults.ServerDown, dn);
                break;
        }

        Check(handle, ParseResult(handle, message, out var code, 0, out var text, 0, out var controls, free: 1), dn);
        try
        {
            return Read(code, text, controls);
        }
        finally
        {
            FreeControls(controls);
            FreeMemory(text);
        }
    }

    private static BindAnswer Read(int code, nint text, nint controls)
    {
        var answer = new BindAnswer(code, Marshal.PtrToStringUTF8(text) ?? "");
        for (var at = controls; at != 0 && Marshal.ReadIntPtr(at) is var one and not 0; at += nint.Size)
        {
            var control = Marshal.PtrToStructure<Control>(one);
            switch (Marshal.PtrToStringUTF8(control.Oid))
            {
                case ExpiredOid:
                    answer = answer with { IsExpired = true };
                    break;
                case PolicyControl.Oid when control.Value.Length is > 0 and < 1024:
                    var value = new byte[control.Value.Length];
                    Marshal.Copy(control.Value.Start, value, 0, value.Length);
                    answer = answer with { Policy = PolicyControl.ErrorOf(value) };
                    break;
            }
        }

        return answer;
    }

    // Throws an exception if libldap itself has failed, for example because of the connection, TLS or memory.
    private static void Check(nint handle, int code, string dn)
    {
        if (code == 0)
        {
            return;
        }

        var why = Marshal.PtrToStringUTF8(ErrorText(code));
        if (GetOption(handle, OptionDiagnostic, out var more) == 0 && more != 0)
        {
            why = $"{why} ({code}: {Marshal.PtrToStringUTF8(more)})";
            FreeMemory(more);
        }

        throw new LdapFaultException(LdapFaults.IsTimeOut(code) ? LdapFault.TimedOut : LdapFault.Unreachable, $"cannot bind as {dn}: {why}");
    }

    private static nint PolicyRequest()
    {
        var control = Marshal.AllocHGlobal(Marshal.SizeOf<Control>());
        Marshal.StructureToPtr(new Control { Oid = Marshal.StringToCoTaskMemUTF8(PolicyControl.Oid) }, control, fDeleteOld: false);
        var list = Marshal.AllocHGlobal(2 * nint.Size);
        Marshal.WriteIntPtr(list, control);
        Marshal.WriteIntPtr(list, nint.Size, 0);
        return list;
    }

    [DllImport(LibLdap.Name, EntryPoint = "ldap_sasl_bind")]
    private static extern int SaslBind(
        nint handle, [MarshalAs(UnmanagedType.LPUTF8Str)] string dn, nint mechanism, ref Octets credentials, nint controls, nint clientControls, out int id);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_result")]
    private static extern int Result(nint handle, int id, int all, ref LibLdap.TimeValue limit, out nint message);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_parse_result")]
    private static extern int ParseResult(nint handle, nint message, out int code, nint matched, out nint text, nint referrals, out nint controls, int free);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_controls_free")]
    private static extern void FreeControls(nint controls);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_memfree")]
    private static extern void FreeMemory(nint memory);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_err2string")]
    private static extern nint ErrorText(int code);

    [DllImport(LibLdap.Name, EntryPoint = "ldap_get_option")]
    private static extern int GetOption(nint handle, int option, out nint value);

    // The C type "struct berval".
    [StructLayout(LayoutKind.Sequential)]
    private struct Octets
    {
        public nint Length;
        public nint Start;
    }

    // The C type "struct ldapcontrol".
    [StructLayout(LayoutKind.Sequential)]
    private struct Control
    {
        public nint Oid;
        public Octets Value;
        public byte IsCritical;
    }
}
