using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;

namespace MailProxy.EndToEnd.Tests.Mistakes;

/// <summary>The certificates, passwords and configurations of one order's servers.</summary>
internal sealed class SiteFiles : IDisposable
{
    private const string Loopback = "127.0.0.1";

    private readonly TempDirectory _folder = new();
    private readonly string _consul;

    public SiteFiles(string consul)
    {
        _consul = consul;
        File.SetUnixFileMode(Folder, (UnixFileMode)0b111_001_001);
        File.WriteAllText(this["stores-ca.pem"], Authority.Issuer.Root.ExportCertificatePem());
        File.SetUnixFileMode(this["stores-ca.pem"], (UnixFileMode)0b110_100_100);
        var proxy = Authority.Client("proxy");
        ProxyIdentity = SslStreamCertificateContext.Create(proxy, null, offline: true);
        foreach (var (name, certificate) in new[] { ("server", Authority.Server()), ("proxy", proxy), ("store", Authority.Client("store")) })
        {
            File.WriteAllText(this[$"{name}.crt"], certificate.ExportCertificatePem());
            File.WriteAllText(this[$"{name}.key"], certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        }

        File.WriteAllText(this["admin.token"], InstalledCluster.Token);
        File.WriteAllText(this["master.password"], DovecotOptions.MasterPassword);
        File.WriteAllText(this["doveadm.password"], InstalledCluster.DoveadmPassword);
        File.WriteAllLines(this["users"], Site.Users);
        MakeOpenFolder(Attachments);
    }

    public TestAuthority Authority { get; } = new();

    public SslStreamCertificateContext ProxyIdentity { get; }

    public string Folder => _folder.Path;

    /// <summary>The folder that all Dovecots with <see cref="Feature.SharedAttachments"/> use.</summary>
    public string Attachments => this["attachments"];

    public string this[string name] => _folder.File(name);

    public static Dictionary<string, int> TakePorts(params string[] protocols) => protocols.ToDictionary(name => name, _ => HeldPort.Take());

    /// <summary>Makes a folder in which Dovecot's unprivileged processes can write.</summary>
    public static void MakeOpenFolder(string path) =>
        File.SetUnixFileMode(System.IO.Directory.CreateDirectory(path).FullName, (UnixFileMode)0b111_111_111);

    public static MailProxyProcess Start(string[] words, string config) =>
        MailProxyProcess.StartWithin(Programs.OwnSession, [.. words, "--config", config]);

    public void WriteUsers(IReadOnlyDictionary<string, string> homes, IEnumerable<string>? names = null) => Write("users.json", new
    {
        domains = (string[])["example.org", "example.com"],
        users = (names ?? Site.Users).Select(name => new { name, password = "{PLAIN}secret", home = homes.GetValueOrDefault(name) }),
    });

    public string WriteStore(string id, string disk, Dictionary<string, int> ports) => Write($"{id}.json", new
    {
        Node = new { Name = id, HostName = "localhost", Address = Loopback },
        Consul = new { Address = _consul, TokenFile = "store.token" },
        Listeners = ports.Select(port => new { Protocol = port.Key, Address = Loopback, Port = port.Value, Tls = "implicit" }),
        Store = new { Data = disk },
        Tls = new { Certificate = "server.crt", Key = "server.key", ClientAuthorities = "stores-ca.pem", RequireClientCertificate = false },
        Moves = new { ClientCertificate = "store.crt", ClientKey = "store.key", Authorities = "stores-ca.pem" },
        Access = new
        {
            TrustedClients = (string[])["proxy"],
            TrustedStores = (string[])["store"],
            DovecotOptions.MasterUser,
            MasterPasswordFile = "master.password",
        },
    });

    public string WriteProxy(Dictionary<string, int> ports) => Write("proxy.json", new
    {
        Node = new { Name = "proxy", HostName = "localhost", Address = Loopback },
        Consul = new { Address = _consul, TokenFile = "proxy.token" },
        Listeners = ports.Select(port => new { Protocol = port.Key, Address = Loopback, Port = port.Value, Tls = "none" }),
        Authentication = new { ClearText = "loopback" },
        Directory = new { Provider = "file", File = new { Path = "users.json" } },
        Routing = new { LastGood = new { File = this["routing.json"] } },
        Homes = new { Settle = "00:00:01" },
        Limits = new { Hold = "00:00:01" },
        Http = new { Admin = $"{Loopback}:{HeldPort.Take()}" },
        Admin = new
        {
            Port = HeldPort.Take(),
            TokenFile = "admin.token",
            ConsulTokenFile = "operator.token",
            DoveadmPasswordFile = "doveadm.password",
            NfsCacheTime = "00:00:01",
        },
        Stores = new
        {
            Login = "external",
            DovecotOptions.MasterUser,
            MasterPasswordFile = "master.password",
            Tls = new { Authorities = "stores-ca.pem", ClientCertificate = "proxy.crt", ClientKey = "proxy.key" },
        },
    });

    /// <summary>A client for a store's HTTPS port, with the proxy's certificate.</summary>
    public HttpClient Connect(int port)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.ClientCertificateContext = ProxyIdentity;
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.AddRange(Authority.Authorities);
        return new(handler) { BaseAddress = new($"https://{Loopback}:{port}") };
    }

    public void Dispose() => _folder.Dispose();

    private string Write(string name, object content)
    {
        File.WriteAllText(this[$"{name}.new"], JsonSerializer.Serialize(content));
        File.Move(this[$"{name}.new"], this[name], overwrite: true);
        return this[name];
    }
}
