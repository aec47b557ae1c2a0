using System.Net;
using System.Security.Cryptography.X509Certificates;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Fail2ban;

/// <summary>A real proxy behind a load balancer at 127.0.0.1, which is in a blocked network itself.</summary>
public sealed class BlockedClientTests
{
    private const string Refusal = "* BYE [CANNOT] Your address is blocked.";

    [Fact]
    public async Task A_client_is_refused_by_its_true_address_and_the_balancer_never_is()
    {
        using var folder = new TempDirectory();
        var (admin, web, health, encrypted) = (HeldPort.Take(), HeldPort.Take(), HeldPort.Take(), HeldPort.Take());
        var file = await SmallProxy.ConfigureAsync(folder, "auto", 1);
        var certificate = TestAuthority.Shared.Server();
        await File.WriteAllTextAsync(folder.File("tls.crt"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(folder.File("tls.key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        await File.WriteAllTextAsync(folder.File("admin.token"), "operators-token-1234");
        await File.WriteAllTextAsync(folder.File("blocked-networks"), "127.0.0.0/8\nnonsense\n198.51.100.0/24 ; SBL1\n");
        string[] settings =
        [
            "Listeners:0:ProxyHeader=required", "Listeners:0:TrustedPeers:0=127.0.0.1", "Tls:Certificate=tls.crt", "Tls:Key=tls.key",
            "Listeners:1:Protocol=pop3", "Listeners:1:Address=127.0.0.1", $"Listeners:1:Port={encrypted}", "Listeners:1:Tls=implicit",
            $"Http:Listen=127.0.0.1:{web}", "Http:Tls=false", "Http:TrustedPeers:0=127.0.0.1", $"Http:Admin=127.0.0.1:{health}",
            $"Admin:Port={admin}", "Admin:TokenFile=admin.token",
        ];
        await using var proxy = await SmallProxy.StartWithAsync(file, settings);

        Assert.Equal(Refusal, await FirstLineAsync(proxy.Port, "PROXY TCP4 198.51.100.7 192.0.2.200 5 143"));
        Assert.StartsWith("* OK", await FirstLineAsync(proxy.Port, "PROXY TCP4 192.0.2.1 192.0.2.200 5 143"), StringComparison.Ordinal);
        Assert.StartsWith("* OK", await FirstLineAsync(proxy.Port, "PROXY UNKNOWN"), StringComparison.Ordinal);

        // This listener does not trust 127.0.0.1. It hangs up without waiting for a handshake.
        await using (var direct = await ConnectAsync(encrypted))
        {
            await direct.ExpectGoneAsync();
        }

        Assert.Equal(HttpStatusCode.Forbidden, (await GetAsync($"http://127.0.0.1:{web}/", "198.51.100.7")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync($"http://127.0.0.1:{web}/", "192.0.2.1")).Status);
        var ready = await GetAsync($"http://127.0.0.1:{health}/readyz?verbose", "198.51.100.7");
        Assert.Equal(HttpStatusCode.OK, ready.Status);
        Assert.Contains("line 2 is skipped: 'nonsense'", ready.Text, StringComparison.Ordinal);

        await using var why = MailProxyProcess.Start(
            "user", "why", "alice@example.org", "--client", "198.51.100.7", "--api", $"http://127.0.0.1:{admin}", "--api-token-file", folder.File("admin.token"));
        await why.SeeAsync("198.51.100.0/24 in line 3 of");

        await File.WriteAllTextAsync(folder.File("blocked-networks"), "2001:db8::/32\n");
        await Eventually.TrueAsync(async () => await FirstLineAsync(proxy.Port, "PROXY TCP6 2001:db8::1 2001:db8::2 5 143") == Refusal, everyMilliseconds: 200);
        Assert.StartsWith("* OK", await FirstLineAsync(proxy.Port, "PROXY TCP4 198.51.100.7 192.0.2.200 5 143"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_a_trusted_proxy_names_later_is_refused_too()
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("blocked-networks"), "198.51.100.7\n");
        await using var proxy = await SmallProxy.StartWithAsync(await SmallProxy.ConfigureAsync(folder, "auto", 1), "Listeners:0:TrustedPeers:0=127.0.0.1");
        await using var client = await ConnectAsync(proxy.Port);
        await client.ExpectAsync("\\* OK *");

        await client.SendLineAsync("a ID (\"x-originating-ip\" \"198.51.100.7\")");

        await client.ExpectUntilAsync("*Your address is blocked.");
        await client.ExpectGoneAsync();
    }

    private static async Task<DialogueClient> ConnectAsync(int port) =>
        new(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, port)));

    private static async Task<string?> FirstLineAsync(int port, string header)
    {
        await using var client = await ConnectAsync(port);
        await client.SendLineAsync(header);
        return await client.ReadLineAsync();
    }

    private static async Task<(HttpStatusCode Status, string Text)> GetAsync(string url, string client)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { DefaultRequestHeaders = { { "X-Forwarded-For", client } } };
        using var answer = await http.GetAsync(new Uri(url));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
