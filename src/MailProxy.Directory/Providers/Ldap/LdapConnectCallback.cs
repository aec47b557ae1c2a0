namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Reports the moment at which libldap has a TCP connection (LDAP_OPT_CONNECT_CB in ldap_get_option(3)). The library connects within the first call that needs
/// the server, and on that call's thread.
/// </summary>
internal static class LdapConnectCallback
{
    // These fields keep the delegates alive.
    private static readonly Added OnAdded = Add;
    private static readonly Deleted OnDeleted = (_, _, _) => { };

    [ThreadStatic]
    private static Action? _connected;

    private delegate int Added(nint handle, nint buffer, nint url, nint address, nint context);

    private delegate void Deleted(nint handle, nint buffer, nint context);

    /// <summary>The C type "struct ldap_conncb". All connections share it, and it is never freed.</summary>
    public static nint Native { get; } = Allocate();

    /// <summary>Runs a call of the library, and <paramref name="connected"/> if the call connects.</summary>
    public static T During<T>(Func<T> call, Action connected)
    {
        _connected = connected;
        try
        {
            return call();
        }
        finally
        {
            _connected = null;
        }
    }

    private static int Add(nint handle, nint buffer, nint url, nint address, nint context)
    {
        try
        {
            _connected?.Invoke();
            return 0;
        }
        catch (Exception exception) when (exception is LdapFaultException or SocketException)
        {
            // An exception cannot pass through C. With this result, the library closes the connection and fails the call.
            return -1;
        }
    }

    private static nint Allocate()
    {
        nint[] fields = [Marshal.GetFunctionPointerForDelegate(OnAdded), Marshal.GetFunctionPointerForDelegate(OnDeleted), 0];
        var native = Marshal.AllocHGlobal(fields.Length * nint.Size);
        Marshal.Copy(fields, 0, native, fields.Length);
        return native;
    }
}
