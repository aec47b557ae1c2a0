using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Ldap;

/// <summary>Runs OpenLDAP's slapd in a temporary folder, with the schema from config/. Its ports stay the same across restarts.</summary>
internal sealed class SlapdServer : IAsyncDisposable
{
    /// <summary>The most entries that the service account gets by pages.</summary>
    public const int PagedLimit = 1_200;

    public const string Base = "dc=example,dc=org";
    public const string ServiceDn = "cn=proxy,dc=example,dc=org";
    public const string WriterDn = "cn=homes,dc=example,dc=org";

    private readonly TempDirectory _folder = new();
    private readonly string _program;
    private readonly bool _isTls;
    private readonly string _policy;
    private WatchedProcess? _process;

    private SlapdServer(string program, string content, TestAuthority? authority, string[] names, bool isLarge, string policy = "")
    {
        (_program, _isTls, _policy) = (program, authority is not null, policy);
        System.IO.Directory.CreateDirectory(_folder.File("data"));
        System.IO.File.WriteAllText(PasswordFile, "service password\n");
        System.IO.File.WriteAllText(_folder.File("content.ldif"), content);
        System.IO.File.WriteAllText(_folder.File("slapd.conf"), Configuration(authority, names));
        Run("slapadd", [.. isLarge ? ["-q"] : Array.Empty<string>(), "-f", _folder.File("slapd.conf"), "-l", _folder.File("content.ldif")]);
    }

    /// <summary>The port for ldap://. It offers StartTLS if there is a certificate.</summary>
    public int Port { get; } = HeldPort.Take();

    /// <summary>The port for ldaps://.</summary>
    public int TlsPort { get; } = HeldPort.Take();

    public string Url => $"ldap://127.0.0.1:{Port}";

    public string PasswordFile => _folder.File("service.password");

    public string AuthoritiesFile => _folder.File("ca.pem");

    /// <summary>Skips the test if slapd is not installed.</summary>
    /// <param name="content">LDIF below <see cref="Base"/>; see <see cref="Ldif"/>.</param>
    /// <param name="authority">The CA that issues the server's certificate. If null, the server has no TLS.</param>
    /// <param name="names">The names in its certificate; default: 127.0.0.1 and localhost.</param>
    public static SlapdServer Create(string content, TestAuthority? authority = null, params string[] names)
    {
        var program = Programs.Find("slapd");
        Assert.SkipWhen(program is null || Programs.Find("slapadd") is null, "slapd is not installed");
        return new SlapdServer(program, content, authority, names, isLarge: false);
    }

    /// <summary>Like <see cref="Create"/>, but with the password policy overlay for locked accounts and expired passwords.</summary>
    /// <param name="content">LDIF that includes the policy's entry.</param>
    /// <param name="policy">The policy's DN.</param>
    public static SlapdServer CreateWithPolicy(string content, string policy)
    {
        var program = Programs.Find("slapd");
        Assert.SkipWhen(program is null || Programs.Find("slapadd") is null, "slapd is not installed");
        return new SlapdServer(program, content, null, [], isLarge: false, policy);
    }

    /// <summary>Creates a server for large content. The content is loaded without checks, so it must be in the form that slapd writes.</summary>
    public static SlapdServer CreateLarge(string content)
    {
        var program = Programs.Find("slapd");
        Assert.SkipWhen(program is null || Programs.Find("slapadd") is null, "slapd is not installed");
        return new SlapdServer(program, content, null, [], isLarge: true);
    }

    /// <summary>Starts the server, and waits until it accepts connections.</summary>
    public async Task StartAsync()
    {
        // In a session of its own: Linux sends SIGHUP to a process group that becomes orphaned while a member is frozen, and slapd ends at SIGHUP.
        // With "-d none" it prints only what it always logs, such as why it does not start.
        var start = new ProcessStartInfo(
            "setsid", [_program, "-d", "none", "-f", _folder.File("slapd.conf"), "-h", _isTls ? $"{Url}/ ldaps://127.0.0.1:{TlsPort}/" : $"{Url}/"]);
        _process = new WatchedProcess(start);
        await _process.ListensAsync(Port);
    }

    /// <summary>Kills the server to simulate a crash.</summary>
    public async Task KillAsync()
    {
        if (_process is { } process)
        {
            _process = null;
            await process.DisposeAsync();
        }
    }

    /// <summary>Suspends the server with SIGSTOP. Connections stay open.</summary>
    public void Freeze() => Signals.Freeze(_process!.Id);

    public void Thaw() => Signals.Send(_process!.Id, Signals.Continue);

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Dispose();
    }

    private string Configuration(TestAuthority? authority, string[] names)
    {
        var tls = "";
        if (authority is not null)
        {
            using var certificate = authority.Server(names);
            System.IO.File.WriteAllText(AuthoritiesFile, authority.Authorities[0].ExportCertificatePem());
            System.IO.File.WriteAllText(_folder.File("tls.crt"), certificate.ExportCertificatePem());
            System.IO.File.WriteAllText(_folder.File("tls.key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
            tls = $"TLSCertificateFile {_folder.File("tls.crt")}\nTLSCertificateKeyFile {_folder.File("tls.key")}\n";
        }

        // Debian has back_mdb as a module, other systems have it built in.
        return $"""
            include /etc/ldap/schema/core.schema
            include /etc/ldap/schema/cosine.schema
            include /etc/ldap/schema/inetorgperson.schema
            include {Schema()}
            modulepath /usr/lib/ldap
            moduleload back_mdb
            {(_policy.Length > 0 ? "moduleload ppolicy" : "")}
            pidfile {_folder.File("slapd.pid")}
            {tls}
            access to attrs=userPassword,mailProxyPassword,mailProxyAppPassword by dn.exact="{ServiceDn}" read by anonymous auth by * none
            access to attrs=mailProxyHome by dn.exact="{WriterDn}" write by * break
            access to * by dn.exact="{ServiceDn}" read by dn.exact="{WriterDn}" read by * none
            database mdb
            suffix "{Base}"
            rootdn "cn=root,{Base}"
            directory {_folder.File("data")}
            maxsize 4294967296
            dbnosync
            limits dn.exact="{ServiceDn}" size.prtotal={PagedLimit}
            index objectClass,mail,mailProxyAlias,uid,dc eq
            {(_policy.Length > 0 ? $"overlay ppolicy\nppolicy_default \"{_policy}\"\nppolicy_use_lockout" : "")}

            """;
    }

    private static string Schema()
    {
        for (DirectoryInfo? folder = new(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (System.IO.File.Exists(Path.Combine(folder.FullName, "MailProxy.sln")))
            {
                return Path.Combine(folder.FullName, "config", "mailproxy.schema");
            }
        }

        throw new InvalidOperationException($"MailProxy.sln is in no folder above {AppContext.BaseDirectory}: run the tests from a checkout");
    }

    private static void Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(Programs.Find(program)!, arguments) { RedirectStandardError = true, RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{program} ended with {process.ExitCode}: {errors} {output.Result}");
    }
}
