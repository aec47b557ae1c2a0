namespace MailProxy.Directory.Tests.Providers.Ldap;

/// <summary>A server's answer to a bind.</summary>
internal sealed record BindReply(int Code, string Text = "", params (string Oid, byte[] Value)[] Controls)
{
    /// <summary>A password policy control with an error code, encoded as 389 Directory Server does.</summary>
    public static (string Oid, byte[] Value) Policy(byte error) => ("1.3.6.1.4.1.42.2.27.8.5.1", [0x30, 0x84, 0, 0, 0, 3, 0x81, 1, error]);

    /// <summary>Netscape's "password expired" control.</summary>
    public static (string Oid, byte[] Value) Expired => ("2.16.840.1.113730.3.4.4", "0"u8.ToArray());
}
