using System.Globalization;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>Files that become invalid while a proxy is running.</summary>
public sealed class BadFilesTests : IDisposable
{
    private const string Token = "a-token-of-more-than-sixteen-letters-and-digits-1234567890";

    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Old_files_stay_in_use_and_readiness_shows_the_errors_in_new_ones()
    {
        WriteCertificate(DateTimeOffset.UtcNow.AddDays(300));
        await File.WriteAllTextAsync(_folder.File("admin.token"), Token);
        await ConfigureAsync("01:00:00");
        await using var process = MailProxyProcess.Start("proxy", "--config", _folder.File("proxy.json"));
        var serves = await process.SeeAsync("serves imaps");
        var (imaps, health, api) = (PortOf(serves, "imaps "), PortOf(serves, " admin "), PortOf(serves, "admin API "));
        var good = await ThumbprintAsync(imaps);
        Assert.Contains("[+] configuration ok\n[+] certificates ok\n", await ReadyAsync(health), StringComparison.Ordinal);

        WriteCertificate(DateTimeOffset.UtcNow.AddDays(-2));
        Assert.Contains("tls.crt' expired at ", await ReloadAsync(api), StringComparison.Ordinal);
        Assert.Equal(good, await ThumbprintAsync(imaps));
        Assert.Contains("[!] certificates: The certificate in ", await ReadyAsync(health), StringComparison.Ordinal);

        await ConfigureAsync("forever");
        Assert.Contains("'forever' is not a time like", await ReloadAsync(api), StringComparison.Ordinal);
        Assert.Contains("has errors, so this node could not start again", await ReadyAsync(health), StringComparison.Ordinal);

        WriteCertificate(DateTimeOffset.UtcNow.AddDays(300));
        await ConfigureAsync("2h");
        await ReloadAsync(api);
        await process.SeeAsync("was read again: Limits:Idle changed");
        Assert.NotEqual(good, await ThumbprintAsync(imaps));
        Assert.Contains("[+] configuration ok\n[+] certificates ok\n", await ReadyAsync(health), StringComparison.Ordinal);
    }

    private static int PortOf(string line, string before)
    {
        var address = line[(line.IndexOf(before, StringComparison.Ordinal) + before.Length)..].Split(' ', ',')[0];
        return int.Parse(address[(address.LastIndexOf(':') + 1)..], CultureInfo.InvariantCulture);
    }

    private void WriteCertificate(DateTimeOffset notAfter)
    {
        using var certificate = _authority.Issuer.IssueServer("localhost", ["localhost"], [], notAfter.AddDays(-365), notAfter);
        using var key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(_folder.File("tls.key"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(_folder.File("tls.crt"), certificate.ExportCertificatePem());
    }

    private Task ConfigureAsync(string idle) => File.WriteAllTextAsync(_folder.File("proxy.json"), JsonSerializer.Serialize(new Dictionary<string, object>
    {
        ["Node"] = new { Name = "small", HostName = "localhost" },
        ["Listeners"] = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "implicit" } },
        ["Tls"] = new { Certificate = "tls.crt", Key = "tls.key" },
        ["Directory"] = new { Provider = "static", Static = new { Password = "{PLAIN}secret" } },
        ["Routing"] = new { Mode = "static", Stores = new[] { new { Id = "store-1", Address = "127.0.0.1", Ports = new { imap = 143 }, Tls = "none" } } },
        ["Stores"] = new { Login = "password" },
        ["Limits"] = new { Idle = idle },
        ["Http"] = new { Admin = "127.0.0.1:0" },
        ["Admin"] = new { Port = 0, TokenFile = "admin.token" },
    }));

    private async Task<string> ReadyAsync(int port) =>
        await _http.GetStringAsync(new Uri(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}/readyz?verbose")));

    private async Task<string> ReloadAsync(int port)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}/v1/reload"));
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", Token);
        using var answer = await _http.SendAsync(request);
        using var told = JsonDocument.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        return string.Join(
            '\n', told.RootElement.EnumerateObject().Select(member => member.Value.ToString().Replace("\\u0027", "'", StringComparison.Ordinal)));
    }

    private static async Task<string> ThumbprintAsync(int port)
    {
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", port);
        await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, presented, _, _) => presented is not null);
        await tls.AuthenticateAsClientAsync("localhost");
        return tls.RemoteCertificate!.GetCertHashString();
    }
}
