namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Calls OpenLDAP's libldap for functions that System.DirectoryServices.Protocols lacks: time limits for connecting, StartTLS before the login, and CAs for a
/// single connection. Certificates are always verified, whatever ldap.conf says. A new connection copies most options from the library's global options
/// (ldap_get_option(3)). So this class sets the global options before it creates a connection, and holds a lock until the connection exists.
/// </summary>
internal static class LibLdap
{
    /// <summary>The name of the library in each <see cref="DllImportAttribute"/>. The name has no version number.</summary>
    public const string Name = "libldap";

    // Constants of ldap.h: LDAP_OPT_X_TLS_DEMAND and LDAP_OPT_X_TLS_PROTOCOL_TLS1_2.
    private const int Demand = 2;
    private const int Tls12 = (3 << 8) + 3;

    // System.DirectoryServices.Protocols tries the same file names in this order, and so loads the same library.
    private static readonly string[] FileNames = OperatingSystem.IsMacOS()
        ? ["libldap.dylib"] : ["libldap.so.2", "libldap-2.6.so.0", "libldap-2.5.so.0", "libldap-2.4.so.2"];
    private static readonly nint Library = Load();
    private static readonly Lock Gate = new();

    static LibLdap() => NativeLibrary.SetDllImportResolver(typeof(LibLdap).Assembly, (name, _, _) => name == Name ? Library : 0);

    /// <summary>The options of libldap, with their numbers in ldap.h.</summary>
    private enum Option
    {
        Descriptor = 0x0001,
        Dereference = 0x0002,
        ProtocolVersion = 0x0011,
        ResultCode = 0x0031,
        Timeout = 0x5002,
        NetworkTimeout = 0x5005,
        Uri = 0x5006,
        ConnectCallback = 0x5011,
        AuthoritiesFile = 0x6002,
        RequireCertificate = 0x6006,
        TlsMinimum = 0x6007,
    }

    /// <summary>Says which package to install if the library is missing. Null if the library was found.</summary>
    public static string? Problem => Library != 0 ? null : OperatingSystem.IsWindows()
        ? "the ldap provider needs OpenLDAP's client library, which there is for Linux and macOS only"
        : "OpenLDAP's client library is not installed (Debian 12: libldap-2.5-0; later ones: libldap2)";

    /// <summary>Creates a connection with time limits, but does not connect yet.</summary>
    /// <param name="connect">The time limit for the TCP connection.</param>
    /// <param name="operation">The time limit for logging in to the server and for StartTLS.</param>
    public static LdapConnection Create(LdapServerAddress server, TimeSpan connect, TimeSpan operation)
    {
        lock (Gate)
        {
            Set(Option.NetworkTimeout, connect);
            Set(Option.Timeout, operation);
            Set(Option.RequireCertificate, Demand);
            Set(Option.TlsMinimum, Tls12);
            Set(Option.ProtocolVersion, 3);

            // Alias entries are never followed, whatever ldap.conf says.
            Set(Option.Dereference, 0);

            // The URL is set here, because StartTLS needs it before the login. .NET's library sets it only when it logs in.
            Check(Option.Uri, SetOption(0, Option.Uri, server.ToString()));
            return new LdapConnection(new LdapDirectoryIdentifier(server.Host, server.Port), null, AuthType.Basic);
        }
    }

    /// <summary>Makes a connection trust only the CAs in a PEM file. The change takes effect when libldap next creates a TLS context.</summary>
    public static void Trust(nint handle, string authorities) => Check(Option.AuthoritiesFile, SetOption(handle, Option.AuthoritiesFile, authorities));

    public static void ReportConnecting(nint handle) => Check(Option.ConnectCallback, SetOption(handle, Option.ConnectCallback, LdapConnectCallback.Native));

    /// <summary>
    /// Makes the TLS handshake block. With a network timeout, libldap 2.5 waits for the server in a busy loop, and never looks at the time (ITS#8047).
    /// </summary>
    public static void LiftNetworkTimeout(nint handle)
    {
        var none = new TimeValue { Seconds = -1 };
        Check(Option.NetworkTimeout, SetOption(handle, Option.NetworkTimeout, ref none));
    }

    /// <summary>Connects, with TLS for ldaps. Returns false if that fails. libldap 2.4 lacks this function, and connects with the first request.</summary>
    public static bool TryConnect(nint handle) => !NativeLibrary.TryGetExport(Library, "ldap_connect", out _) || Connect(handle) == 0;

    /// <summary>Returns the descriptor of the connection's socket, or a negative number if the connection is not open.</summary>
    public static int DescriptorOf(nint handle)
    {
        var descriptor = -1;
        return GetOption(handle, Option.Descriptor, ref descriptor) == 0 ? descriptor : -1;
    }

    public static int ResultOf(nint handle)
    {
        var code = 0;
        return GetOption(handle, Option.ResultCode, ref code) == 0 ? code : 0;
    }

    private static void Set(Option option, TimeSpan limit)
    {
        var value = TimeValue.Of(limit);
        Check(option, SetOption(0, option, ref value));
    }

    private static void Set(Option option, int value) => Check(option, SetOption(0, option, ref value));

    private static void Check(Option option, int result)
    {
        if (result != 0)
        {
            throw new LdapFaultException(LdapFault.Unreachable, $"libldap refuses its option 0x{(int)option:x} ({result})");
        }
    }

    private static nint Load()
    {
        foreach (var fileName in FileNames)
        {
            if (NativeLibrary.TryLoad(fileName, out var library))
            {
                return library;
            }
        }

        return 0;
    }

    [DllImport(Name, EntryPoint = "ldap_connect")]
    private static extern int Connect(nint handle);

    [DllImport(Name, EntryPoint = "ldap_set_option")]
    private static extern int SetOption(nint handle, Option option, nint value);

    [DllImport(Name, EntryPoint = "ldap_get_option")]
    private static extern int GetOption(nint handle, Option option, ref int value);

    [DllImport(Name, EntryPoint = "ldap_set_option")]
    private static extern int SetOption(nint handle, Option option, ref int value);

    [DllImport(Name, EntryPoint = "ldap_set_option")]
    private static extern int SetOption(nint handle, Option option, ref TimeValue value);

    [DllImport(Name, EntryPoint = "ldap_set_option")]
    private static extern int SetOption(nint handle, Option option, [MarshalAs(UnmanagedType.LPUTF8Str)] string value);

    /// <summary>The C type "struct timeval": two longs on 64-bit Unix systems.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct TimeValue
    {
        public nint Seconds;
        public nint Microseconds;

        public static TimeValue Of(TimeSpan time) => new() { Seconds = (nint)time.TotalSeconds, Microseconds = time.Milliseconds * 1000 };
    }
}
