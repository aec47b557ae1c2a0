using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>Follows the instructions for Cyrus in docs/stores.md.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class CyrusPageTests : IDisposable
{
    // Cyrus obeys UNAUTHENTICATE, also after a syntax error, and then takes the proxy's certificate for Bob's login.
    private const string AliceStaysAlice = """
        S~ OK *
        C: STARTTLS
        S: OK *
        TLS
        S~ OK *
        C: AUTHENTICATE "PLAIN" "AGFsaWNlQGV4YW1wbGUub3JnAHNlY3JldA=="
        S: OK *
        C: UNAUTHENTICATE
        S: NO *
        C: NOOP "a" UNAUTHENTICATE
        S: NO *
        C: BOGUS {14+}\r\nUNAUTHENTICATE
        S: NO *
        C: CHECKSCRIPT {27+}\r\n/*\r\nUNAUTHENTICATE\r\n*/keep;
        S: OK*
        C: AUTHENTICATE "EXTERNAL" "Ym9iQGV4YW1wbGUub3Jn"
        S: NO *
        C: CAPABILITY
        S~ "OWNER" "alice@example.org"
        S: OK*
        """;

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Cyrus_takes_mail_and_filters_from_a_proxy_that_shows_its_certificate_and_no_mail_from_others()
    {
        ForeignProgram.Require(PageCyrus.Program, "swaks", "sieve-connect");
        Assert.SkipUnless(await Namespaces.CanMountAsync(), "the page writes below /etc: that takes root, and mounts of one's own");
        var (lmtp, store, mx, sieve) = (HeldPort.Take(), HeldPort.Take(), HeldPort.Take(), HeldPort.Take());
        var authority = await WriteFilesAsync(lmtp, store, mx, sieve);
        await using var cyrus = await PageCyrus.StartAsync(_folder.Path, lmtp, store);
        await using var proxy = MailProxyProcess.Start("proxy", "--config", _folder.File("proxy.json"));
        await proxy.SeeAsync("serves mx");
        (await ForeignProgram.RunAsync(
            "swaks", ["--server", "127.0.0.1", "--port", Text(mx), "--from", "me@example.net", "--to", "o'brien@example.org,alice@example.org"])).Expect(0);
        (await SieveAsync(sieve, "--upload", "--localsieve", _folder.File("a.sieve"))).Expect(0);
        Assert.Contains("\"a\"", (await SieveAsync(sieve, "--list")).Expect(0).Output, StringComparison.Ordinal);
        await using var alice = await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, sieve));
        await DialogueScript.PlayAsync(alice, AliceStaysAlice, authority.ClientSettings());

        await using var stranger = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, lmtp)));
        await stranger.ExpectAsync("220 *");
        await stranger.SendLineAsync("LHLO stranger");
        await stranger.ExpectUntilAsync("250 *");
        await stranger.SendLineAsync("MAIL FROM:<me@example.net>");
        await stranger.ExpectAsync("430 Authentication required");
    }

    private static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);

    private Task<ProgramResult> SieveAsync(int port, params string[] action) => ForeignProgram.RunAsync(
        "sieve-connect",
        [
            "--nosrv", "--server", "localhost", "--port", Text(port), "--user", "alice@example.org", "--authmech", "PLAIN", "--passwordfd", "0", "--tlscafile",
            _folder.File("ca.pem"), "--noclearauth",
            "--remotesieve", "a", .. action,
        ],
        "secret\n");

    private async Task<TestAuthority> WriteFilesAsync(int lmtp, int store, int mx, int sieve)
    {
        var (servers, proxies) = (new TestAuthority(), new TestAuthority());
        await File.WriteAllTextAsync(_folder.File("a.sieve"), "keep;\r\n");
        await File.WriteAllTextAsync(_folder.File("ca.pem"), servers.Issuer.Root.ExportCertificatePem());
        await File.WriteAllTextAsync(_folder.File("proxies-ca.pem"), proxies.Issuer.Root.ExportCertificatePem());
        foreach (var (name, certificate) in new[] { ("tls", servers.Server()), ("proxy-client", proxies.Client("mailproxy")) })
        {
            await File.WriteAllTextAsync(_folder.File(name + ".crt"), certificate.ExportCertificatePem());
            await File.WriteAllTextAsync(_folder.File(name + ".key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        }

        await File.WriteAllTextAsync(_folder.File("proxy.json"), JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["Node"] = new { Name = "proxy-1", HostName = "localhost" },
            ["Listeners"] = new[] { new { Protocol = "mx", Address = "127.0.0.1", Port = mx },
                new { Protocol = "sieve", Address = "127.0.0.1", Port = sieve } },
            ["Tls"] = new { Certificate = "tls.crt", Key = "tls.key" },
            ["Directory"] = new { Provider = "static", Static = new { Password = "{PLAIN}secret", Domains = new[] { "example.org" } } },
            ["Routing"] = new
            {
                Mode = "static",
                Stores = new[] { new { Id = "store-1", Address = "localhost", Tls = "starttls", Ports = new { lmtp, sieve = store } } }
            },
            ["Stores"] = new
            {
                Login = "external",
                Tls = new { Authorities = "ca.pem", ClientCertificate = "proxy-client.crt", ClientKey = "proxy-client.key" }
            },
        }));
        return servers;
    }
}
