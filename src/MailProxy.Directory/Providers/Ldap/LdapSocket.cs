using System.Reflection;

namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Finds the socket of an LDAP connection. Shutting this socket down aborts a search that hangs. The library's own timeouts do not work:
/// System.DirectoryServices.Protocols passes two ints to libldap, which expects two longs. This class uses a copy of the socket's descriptor (dup(2)). The
/// original is not safe to use: once it is closed, another connection may get its number.
/// </summary>
internal static class LdapSocket
{
    private static readonly FieldInfo? Handle = typeof(LdapConnection).GetField("_ldapHandle", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Returns the socket of a connection, or null if the connection has none yet.</summary>
    /// <exception cref="LdapFaultException">
    /// The library's handle cannot be read, for example because a new version of the library hides it. Without the handle, a call could hang forever.
    /// </exception>
    public static Socket? Of(LdapConnection connection)
    {
        var descriptor = LibLdap.DescriptorOf(HandleOf(connection));
        if (descriptor < 0)
        {
            return null;
        }

        var second = Duplicate(descriptor);
        return second < 0
            ? throw new LdapFaultException(LdapFault.Unreachable, "no file descriptor is left for a connection")
            : new Socket(new SafeSocketHandle(second, ownsHandle: true));
    }

    /// <summary>Returns the library's handle of a connection. The handle is valid as long as the connection.</summary>
    /// <exception cref="LdapFaultException">The handle cannot be read, perhaps because a new version of the library hides it.</exception>
    public static nint HandleOf(LdapConnection connection) => Handle?.GetValue(connection) is SafeHandle handle
        ? handle.DangerousGetHandle()
        : throw new LdapFaultException(LdapFault.Unreachable, "the connection's handle cannot be read, and without it a call might never end");

    [DllImport("libc", EntryPoint = "dup", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Duplicate(int descriptor);
}
