using System.Globalization;
using System.Text.Json;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>An additional proxy in front of the dev cluster's stores. It offers every SASL mechanism, and asks clients for certificates.</summary>
internal sealed class MechanismProxy(DevClusterFixture cluster, MailProxyProcess process, TempDirectory folder, string listeners) : IAsyncDisposable
{
    private const string Name = "mechanisms";

    public MailProxyProcess Process => process;

    /// <summary>Returns the path of a file in the proxy's folder. <c>user.pem</c> and <c>user.key</c> are the client certificate of the test's user.</summary>
    public string File(string name) => folder.File(name);

    /// <summary>Returns the port of a listener by its name, such as <c>imaps</c>.</summary>
    public int Port(string listener)
    {
        var entry = listeners.Split(", ").Single(one => one.Contains(listener + " 127.0.0.1:", StringComparison.Ordinal));
        return int.Parse(entry[(entry.LastIndexOf(':') + 1)..].Split(' ')[0], CultureInfo.InvariantCulture);
    }

    /// <summary>Starts the proxy, and waits until it is ready.</summary>
    /// <param name="cluster">The cluster whose stores, users and keys the proxy shares.</param>
    /// <param name="user">The user who gets a client certificate.</param>
    /// <param name="transport"><c>linux</c> or <c>portable</c>.</param>
    /// <param name="mechanisms">The SASL mechanisms to offer.</param>
    public static async Task<MechanismProxy> StartAsync(DevClusterFixture cluster, string user, string transport, params string[] mechanisms)
    {
        var folder = new TempDirectory();
        var authority = await IssueAsync(folder, user);
        await System.IO.File.WriteAllBytesAsync(folder.File("challenge.key"), new byte[32]);
        string Tls(string name) => Path.Combine(cluster.Data, "tls", name);
        object Listener(string protocol, string tls) => new { Protocol = protocol, Address = "127.0.0.1", Port = 0, Tls = tls };
        await System.IO.File.WriteAllTextAsync(folder.File("proxy.json"), JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["Node"] = new { Name, HostName = "localhost", Address = "127.0.0.1" },
            ["Transport"] = transport,
            ["Listeners"] = new[]
            {
                Listener("imap", "starttls"), Listener("imap", "implicit"), Listener("pop3", "starttls"), Listener("pop3", "implicit"),
                Listener("submission", "starttls"), Listener("submission", "implicit"),
            },
            ["Tls"] = new { Certificate = Tls("localhost.pem"), Key = Tls("localhost.key"), ClientAuthorities = authority },
            ["Authentication"] = new { Mechanisms = mechanisms },
            ["Directory"] = new { File = new { Path = Path.Combine(cluster.Data, "users.json") }, Challenge = new { KeyFile = "challenge.key" } },
            ["Consul"] = new { Address = $"http://127.0.0.1:{cluster.Port(7500)}" },
            ["Stores"] = new
            {
                Login = "external",
                Tls = new { Authorities = cluster.Authority, ClientCertificate = Tls("proxy-1.pem"), ClientKey = Tls("proxy-1.key") }
            },
            ["Http"] = new { Listen = "", Admin = "127.0.0.1:0", AgentCheck = "" },
        }));
        var process = MailProxyProcess.Start("proxy", "--config", folder.File("proxy.json"));
        try
        {
            var line = await process.SeeAsync("Proxy mechanisms serves");
            return new MechanismProxy(cluster, process, folder, line[line.IndexOf("serves ", StringComparison.Ordinal)..]);
        }
        catch
        {
            await process.DisposeAsync();
            folder.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await process.DisposeAsync();
        await cluster.ForgetProxyAsync(Name);
        folder.Dispose();
    }

    // Issues the certificate with openssl, as an operator would.
    private static async Task<string> IssueAsync(TempDirectory folder, string user)
    {
        await System.IO.File.WriteAllTextAsync(folder.File("names"), $"subjectAltName=email:{user}\nextendedKeyUsage=clientAuth\n");
        await OpenSslAsync(
            "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=Users", "-days", "2", "-keyout", folder.File("ca.key"), "-out",
            folder.File("ca.pem"));
        await OpenSslAsync(
            "req", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=somebody", "-keyout", folder.File("user.key"), "-out", folder.File("user.csr"));
        await OpenSslAsync(
            "x509", "-req", "-in", folder.File("user.csr"), "-CA", folder.File("ca.pem"), "-CAkey", folder.File("ca.key"), "-CAcreateserial", "-days", "1",
            "-extfile", folder.File("names"), "-out", folder.File("user.pem"));
        return folder.File("ca.pem");
    }

    private static async Task OpenSslAsync(params string[] arguments) => (await ForeignProgram.RunAsync("openssl", arguments)).Expect(0);
}
