using System.Text;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

[Trait(Tier.Name, Tier.Servers)]
public sealed class AcmeTests(DevClusterFixture cluster) : IClassFixture<DevClusterFixture>, IDisposable
{
    private const string InUse = "ACME: the certificate for ";

    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("http-01", "rsa")]
    [InlineData("tls-alpn-01", "ecdsa")]
    public async Task One_proxy_orders_the_ca_asks_another_and_all_get_the_certificate(string challenge, string keyType)
    {
        var asked = HeldPort.Take();
        await using var pebble = await Pebble.StartAsync(_files, asked);
        await _files.RunAsync("openssl rand -out acme.key 32; openssl rand -out other.key 32");
        string[] common = [.. Settings(pebble), $"Acme:Challenge={challenge}", $"Acme:KeyType={keyType}", "Acme:Names:0=mail.example.org", "Acme:Names:1=imap.example.org"];

        // No proxy listens yet on the port where the CA validates challenges.
        await using var first = await StartAsync($"first-{keyType}", HeldPort.Take(), common);
        Assert.Contains("The next attempt is at", await first.Process.SeeAsync("ACME: the CA refused"), StringComparison.Ordinal);
        await using var second = await StartAsync($"second-{keyType}", asked, common);
        first.Process.HangUp();
        await first.Process.SeeAsync(InUse);
        await second.Process.SeeAsync(InUse);
        var certificate = await CertificateAsync(first.Port, "-starttls imap");
        Assert.Matches("(?s)Pebble Intermediate.*DNS:(mail|imap).example.org, DNS:(mail|imap).example.org", certificate);
        Assert.Equal(certificate, await CertificateAsync(second.Port, "-starttls imap"));
        Assert.Equal((1, 0), (pebble.CountOf("Issued certificate"), second.Process.CountOf("ACME: ordering")));

        // Only the second proxy gets the CA's challenge, whichever of them orders.
        await using var renew = MailProxyProcess.Start("certificates", "renew", "--config", Path.Combine(cluster.Data, "proxy.json"), "--json");
        Assert.True(await renew.ExitAsync() == 0, renew.Output);
        Assert.Equal([$"first-{keyType}", $"second-{keyType}"], renew.Json["proxies"]!.AsArray().Select(proxy => (string)proxy!["node"]!).Order());
        var renewed = await CertificateAsync(first.Port, "-starttls imap");
        Assert.NotEqual(certificate, renewed);
        Assert.Equal((renewed, 2), (await CertificateAsync(second.Port, "-starttls imap"), pebble.CountOf("Issued certificate")));

        using var http = new HttpClient();
        var stored = JsonNode.Parse(await http.GetStringAsync(new Uri($"http://127.0.0.1:{cluster.Port(7500)}/v1/kv/mailproxy/acme/?recurse")))!.AsArray();
        Assert.All(stored, entry => Assert.DoesNotContain("KEY--", Encoding.Latin1.GetString(Convert.FromBase64String((string)entry!["Value"]!)), StringComparison.Ordinal));
        Assert.Equal("", await _files.RunAsync("grep -rl KEY-- copy-* || true"));

        // A new proxy without a copy starts although its port is taken, because Consul has a certificate.
        await using var late = await StartAsync($"late-{keyType}", asked, common);
        Assert.Equal(renewed, await CertificateAsync(late.Port, "-starttls imap"));

        await using var stranger = await StartAsync($"stranger-{keyType}", HeldPort.Take(), [.. common, $"Acme:KeyFile={_files.File("other.key")}"]);
        await stranger.Process.SeeAsync("All proxies need the same file");
        Assert.Equal(0, stranger.Process.CountOf("ACME: ordering"));
    }

    [Fact]
    public async Task Without_consul_a_proxy_renews_its_certificate_and_keeps_it_over_a_restart()
    {
        var asked = HeldPort.Take();
        var configuration = await SmallProxy.ConfigureAsync(_files.Folder, "auto", 1);
        await _files.RunAsync("openssl rand -out acme.key 32");
        string[] settings;
        await using (var pebble = await Pebble.StartAsync(_files, asked, seconds: 9))
        {
            settings = [.. Settings(pebble), "Listeners:0:Tls=implicit", "Acme:Folder=copy", $"Acme:Listen=127.0.0.1:{asked}", "Acme:KeyType=ecdsa"];
            await using var proxy = await SmallProxy.StartWithAsync(configuration, settings);
            await proxy.Process.SeeAsync(InUse);
            var before = await CertificateAsync(proxy.Port);
            var orders = proxy.Process.CountOf(InUse);
            await Eventually.TrueAsync(
                () => proxy.Process.CountOf(InUse) > orders, between: () => Assert.Equal(0, proxy.Process.CountOf("WRN ACME")), everyMilliseconds: 100);

            Assert.NotEqual(before, await CertificateAsync(proxy.Port));
        }

        // The CA is down. The proxy must keep its old certificate, even if a new name is configured.
        foreach (var names in new[] { "Acme:Names:0=mail.example.org", "Acme:Names:0=new.example.org" })
        {
            await using var again = await SmallProxy.StartWithAsync(configuration, [.. settings, names]);
            await again.Process.SeeAsync("ACME: ordering");
            Assert.Contains("Pebble Intermediate", await CertificateAsync(again.Port), StringComparison.Ordinal);
        }
    }

    private string[] Settings(Pebble pebble) =>
        [$"Acme:Server={pebble.Url}", "Acme:AcceptTerms=true", $"Acme:Authorities={_files.File("ca.crt")}", $"Acme:KeyFile={_files.File("acme.key")}", "Acme:Email=a@example.org"];

    private Task<SecondProxy> StartAsync(string name, int port, string[] settings) =>
        SecondProxy.StartAsync(cluster, _files.Folder, name, [.. settings, $"Acme:Listen=127.0.0.1:{port}", $"Acme:Folder=copy-{name}"]);

    private Task<string> CertificateAsync(int port, string options = "") => _files.RunAsync(
        $"openssl s_client -connect 127.0.0.1:{port} -servername imap.example.org {options} < /dev/null | openssl x509 -noout -issuer -serial -ext subjectAltName");
}
