using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MailProxy.Dev.Agent;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Gives a cluster its folder, ports, files and parts. At the end it stops the parts, the last one first, and deletes the folder.</summary>
internal sealed class ClusterBuilder : IAsyncDisposable
{
    private readonly Lazy<int> _base = new(PortBase.Find);
    private readonly Lazy<TestAuthority> _authority = new(() => new TestAuthority());
    private readonly Stack<IAsyncDisposable> _parts = [];

    public TempDirectory Folder { get; } = new();

    /// <summary>The cluster's own CA.</summary>
    public TestAuthority Authority => _authority.Value;

    /// <summary>Starts a cluster. If that fails, the parts that already run are stopped.</summary>
    public static async Task<T> StartAsync<T>(T cluster, Func<T, Task> start)
        where T : IAsyncDisposable
    {
        try
        {
            await start(cluster);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>An entry of the users' file, with the password <c>secret</c>.</summary>
    public static object User(string name, string? home = null) =>
        home is null ? new { name, password = "{PLAIN}secret" } : new { name, password = "{PLAIN}secret", home };

    /// <summary>The section Node of a node on loopback.</summary>
    public static object Node(string name) => new { Name = name, HostName = "localhost", Address = "127.0.0.1" };

    public string File(string name) => Folder.File(name);

    /// <summary>Returns the port that the cluster uses in place of a standard port.</summary>
    public int Port(int standard) => _base.Value + standard;

    public string PortText(int standard) => Port(standard).ToString(CultureInfo.InvariantCulture);

    /// <summary>An entry of the section Listeners.</summary>
    public object Listener(string protocol, int standard, string tls) =>
        new { Protocol = protocol, Address = "127.0.0.1", Port = Port(standard), Tls = tls };

    /// <summary>Lets Dovecot's unprivileged processes traverse the folder.</summary>
    public void AllowTraversal() => System.IO.File.SetUnixFileMode(Folder.Path, (UnixFileMode)0b111_001_001);

    /// <summary>Returns the file's path.</summary>
    public string Write(string name, string text)
    {
        System.IO.Directory.CreateDirectory(Path.GetDirectoryName(File(name))!);
        System.IO.File.WriteAllText(File(name), text);
        return File(name);
    }

    public string WriteJson(string name, object content) => Write(name, JsonSerializer.Serialize(content));

    /// <summary>Writes a users' file for example.org.</summary>
    public void WriteUsers(IEnumerable<object> users, string name = "users.json") =>
        WriteJson(name, new { domains = new[] { "example.org" }, users });

    public void WriteAuthority(string name) => Write(name, Authority.Issuer.Root.ExportCertificatePem());

    /// <summary>Writes NAME.crt and NAME.key for localhost.</summary>
    public void WriteServerCertificate(string name) => WriteCertificate(name, Authority.Server());

    /// <summary>Writes NAME.crt and NAME.key.</summary>
    public void WriteClientCertificate(string name, string commonName) => WriteCertificate(name, Authority.Client(commonName));

    /// <summary>Adds a part that ends with the cluster.</summary>
    public T Add<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Push(part);
        return part;
    }

    /// <summary>Starts the replacement for Consul in this process.</summary>
    public async Task<EmbeddedConsulAgent> StartConsulAsync() => Add(await EmbeddedConsulAgent.StartAsync(
        new EmbeddedAgentOptions { Port = 0 }, NullLogger.Instance, TimeProvider.System, CancellationToken.None));

    /// <summary>Starts <c>mailproxy ARGUMENTS</c>.</summary>
    public MailProxyProcess Start(params string[] arguments) => Add(MailProxyProcess.Start(arguments));

    /// <summary>Starts <c>mailproxy dev</c> as one process, with its files in the subfolder <paramref name="data"/>.</summary>
    public MailProxyProcess StartDev(string data, params string[] options) =>
        Start(["dev", "--one-process", "--port-base", PortText(0), "--data", File(data), .. options]);

    public async ValueTask DisposeAsync()
    {
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }

        Folder.Dispose();
    }

    private void WriteCertificate(string name, X509Certificate2 certificate)
    {
        using (certificate)
        {
            using var key = certificate.GetECDsaPrivateKey()!;
            Write($"{name}.crt", certificate.ExportCertificatePem());
            Write($"{name}.key", key.ExportPkcs8PrivateKeyPem());
        }
    }
}
