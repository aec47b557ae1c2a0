namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>The settings of one Dovecot.</summary>
/// <param name="Folder">The folder for all of Dovecot's files. Its unprivileged processes must be able to reach the folder.</param>
/// <param name="FirstPort">
/// The base port. The offsets are 10 (POP3), 24 (LMTP), 41 (ManageSieve), 42 (ManageSieve over TLS), 43 (IMAP), 80 (LMTP over TLS), 93 (IMAPS) and 95 (POP3S).
/// </param>
/// <param name="Tls">Whether TLS is required.</param>
internal sealed record DovecotOptions(string Folder, int FirstPort, DovecotTls Tls)
{
    /// <summary>The password of every user in Dovecot's static passdb. The proxy's directory has different passwords.</summary>
    public const string UserPassword = "only-dovecot-knows";

    /// <summary>The proxy's account in Dovecot's master passdb.</summary>
    public const string MasterUser = "proxy";

    /// <summary>The password of <see cref="MasterUser"/>.</summary>
    public const string MasterPassword = "only-the-proxy-knows";

    /// <summary>The <see cref="FirstPort"/> of a Dovecot that keeps its ports, because it has a network of its own.</summary>
    public const int StandardPorts = 0;

    public DovecotSetup Setup { get; init; }

    /// <summary>
    /// Dovecot 2.4 instead of 2.3, with the manual's configuration and TLS. It needs <see cref="Dovecot24.CanRun"/>,
    /// and sees only the folder above <see cref="Folder"/>.
    /// </summary>
    public bool Is24 { get; init; }

    /// <summary>The address on which it listens.</summary>
    public string Address { get; init; } = "127.0.0.1";

    /// <summary>A passwd-file. It is the userdb, and with Debian's configuration also the passdb.</summary>
    public string? UserFile { get; init; }

    public IReadOnlyList<DovecotPlugin> Plugins { get; init; } = [];

    /// <summary>The folder of the mailboxes. Several servers may share one.</summary>
    public string Mail { get; init; } = System.IO.Path.Combine(Folder, "mail");

    /// <summary>Extra text that is appended to the configuration.</summary>
    public string More { get; init; } = "";

    /// <summary>True if all ports expect a PROXY header.</summary>
    public bool TakesProxyHeader { get; init; }

    /// <summary>A program from Debian's ManageSieve package.</summary>
    public const string SieveProgram = "/usr/lib/dovecot/managesieve-login";

    /// <summary>The path of the configuration file.</summary>
    public string File => Path("dovecot.conf");

    /// <summary>The path of the server certificate.</summary>
    public string Certificate => Path("cert.pem");

    /// <summary>The path of the certificate's key.</summary>
    public string Key => Path("key.pem");

    /// <summary>Returns the path of a file in the server's folder.</summary>
    public string Path(string name) => System.IO.Path.Combine(Folder, name);
}
