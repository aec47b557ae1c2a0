namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Checks a user's password by a simple bind (RFC 4513 5.1.3). Some servers report locked accounts and expired passwords only in the controls of the answer.
/// System.DirectoryServices.Protocols does not return the controls of an answer to a bind, so this class calls libldap directly.
/// </summary>
internal static class LdapBind
{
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
        var what = $"cannot bind as {dn}";
        int id;
        try
        {
            var credentials = new LdapResults.Octets { Length = octets.Length, Start = pinned.AddrOfPinnedObject() };
            LdapResults.Check(handle, SaslBind(handle, dn, 0, ref credentials, Request, 0, out id), what);
        }
        finally
        {
            Array.Clear(octets);
            pinned.Free();
        }

        var message = LdapResults.Await(handle, id, limit, what);
        LdapResults.Check(handle, LdapResults.Parse(handle, message, out var code, 0, out var text, 0, out var controls, free: 1), what);
        try
        {
            return Read(code, LdapResults.TakeText(text), controls);
        }
        finally
        {
            LdapResults.FreeControls(controls);
        }
    }

    private static BindAnswer Read(int code, string text, nint controls)
    {
        var answer = new BindAnswer(code, text);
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
        nint handle, [MarshalAs(UnmanagedType.LPUTF8Str)] string dn, nint mechanism, ref LdapResults.Octets credentials, nint controls,
        nint clientControls, out int id);

    // The C type "struct ldapcontrol".
    [StructLayout(LayoutKind.Sequential)]
    private struct Control
    {
        public nint Oid;
        public LdapResults.Octets Value;
        public byte IsCritical;
    }
}
