using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>Versions, ciphers and several certificates, as <c>openssl s_client</c> sees them.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class TlsSettingsTests : IDisposable
{
    private const string Refused = "Cipher is (NONE)";

    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("auto")]
    [InlineData("portable")]
    public async Task Versions_ciphers_and_curves_are_those_of_the_settings(string transport)
    {
        await _files.RunAsync("issue ca ec CA; issue mail ec mail.example.org ca");
        var https = HeldPort.Take();
        await using var proxy = await StartAsync(
            transport, "Tls:Certificate=mail.crt", "Tls:Key=mail.key", "Tls:Ciphers=ECDHE+CHACHA20:ECDHE+AES256+AESGCM", "Tls:PreferServerCiphers=true",
            "Tls:CipherSuites=TLS_AES_128_GCM_SHA256", "Tls:Curves=P-384:P-256", $"Http:Listen=127.0.0.1:{https}", "Http:Tls=true");
        foreach (var port in new[] { proxy.Port, https })
        {
            Assert.Contains("Cipher is TLS_AES_128_GCM_SHA256", await _files.ConnectAsync(port, "-tls1_3"), StringComparison.Ordinal);
            Assert.Contains("Cipher is ECDHE-ECDSA-CHACHA20-POLY1305", await _files.ConnectAsync(port, "-tls1_2"), StringComparison.Ordinal);
            Assert.Contains(Refused, await _files.ConnectAsync(port, "-tls1_2 -cipher ECDHE+AES128"), StringComparison.Ordinal);
        }

        Assert.Equal(transport == "auto", (await _files.ConnectAsync(proxy.Port, "-groups X25519")).Contains(Refused, StringComparison.Ordinal));

        await _files.RunAsync("""sed -i 's/^{/{"Tls":{"Versions":["1.3"]},/' proxy.json""");
        await proxy.Process.SeeAsync("Tls:Versions changed");
        foreach (var port in new[] { proxy.Port, https })
        {
            Assert.Contains(Refused, await _files.ConnectAsync(port, "-tls1_2"), StringComparison.Ordinal);
            Assert.DoesNotContain(Refused, await _files.ConnectAsync(port, "-tls1_3"), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("portable")]
    public async Task The_warm_up_speaks_TLS_even_if_clients_need_a_certificate(string transport)
    {
        await _files.RunAsync("issue ca ec CA; issue mail ec mail.example.org ca");
        await using var proxy = await StartAsync(
            transport, "Tls:Certificate=mail.crt", "Tls:Key=mail.key", "Tls:ClientAuthorities=ca.crt", "Tls:RequireClientCertificate=true",
            "Rehearsal=00:05:00");
        Assert.Contains("Warmed up with ", proxy.Process.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("auto", "ECDHE-RSA-AES128-SHA AES128-SHA")]
    [InlineData("auto", "DHE-RSA-AES128-GCM-SHA256")]
    [InlineData("portable", "ECDHE-RSA-AES128-SHA AES128-SHA")]
    public async Task Old_clients_get_the_default_ciphers_of_the_system(string transport, string ciphers)
    {
        await RequireCiphersAsync(ciphers.Split(' ')[0]);
        await _files.RunAsync("issue ca ec CA; issue mail rsa mail.example.org ca");
        await using var proxy = await StartAsync(transport, "Tls:Certificate=mail.crt", "Tls:Key=mail.key");
        foreach (var cipher in ciphers.Split(' '))
        {
            Assert.Contains($"Cipher is {cipher}\n", await _files.ConnectAsync(proxy.Port, $"-servername mail.example.org -tls1_2 -cipher {cipher}"), StringComparison.Ordinal);
        }

        // A modern client can still resume its session.
        var connect = $"printf 'a LOGOUT\\r\\n' | openssl s_client -connect 127.0.0.1:{proxy.Port} -ign_eof";
        var seen = await _files.RunAsync($"for v in 2 3; do for way in out in; do {connect} -tls1_$v -sess_$way ticket 2>&1 || true; done; done");
        Assert.Matches("(?s)Reused, TLSv1.2.*Reused, TLSv1.3", seen);
    }

    [Theory]
    [InlineData("portable", "DHE", 1)]
    [InlineData("portable", "DHE:ECDHE", 0)]
    [InlineData("auto", "DHE", 0)]
    public async Task Check_warns_of_ciphers_that_the_transport_lacks(string transport, string ciphers, int warnings)
    {
        await RequireCiphersAsync(ciphers);
        await _files.RunAsync("issue mail ec mail.example.org");
        await using var check = MailProxyProcess.Start(
            "check", await SmallProxy.ConfigureAsync(_files.Folder, transport, 1), "--set", "Tls:Certificate=mail.crt", "--set", "Tls:Key=mail.key",
            "--set", $"Tls:Ciphers={ciphers}", "--set", "Listeners:0:Tls=implicit");
        Assert.Equal((0, warnings), (await check.ExitAsync(), check.CountOf("have no DHE")));
    }

    [Fact]
    public async Task Check_names_each_setting_that_openssl_does_not_know()
    {
        await _files.RunAsync("issue mail ec mail.example.org");
        string[] settings =
        [
            "Listeners:0:Tls=implicit", "Tls:Certificate=mail.crt", "Tls:Key=mail.key", "Tls:Versions:0=1.0", "Tls:Ciphers=aNULL", "Tls:Curves=P-257",
            "Tls:CipherSuites=TLS_AES_128_GCM_SHA256:TLS_FAST", "Tls:Folder=nowhere",
        ];
        await using var check = MailProxyProcess.Start(
            ["check", await SmallProxy.ConfigureAsync(_files.Folder, "auto", 1), .. settings.SelectMany(setting => new[] { "--set", setting })]);
        Assert.Equal(1, await check.ExitAsync());
        Assert.All(
            ["5 errors", "'1.0' is not 1.2 or 1.3", "'aNULL' selects no cipher", "all of 'P-257'", "CipherSuites: '(hidden)' is no cipher suite", "there is no folder"],
            text => Assert.Contains(text, check.Output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_name_has_an_rsa_and_an_ecdsa_certificate_each_with_its_own_ca()
    {
        await _files.RunAsync("issue one ec One; issue two ec Two; issue ec ec mail.example.org one; issue rsa rsa mail.example.org two");
        await using var proxy = await StartAsync(
            "auto", "Tls:Certificate=ec.crt", "Tls:Key=ec.key", "Tls:Additional:0:Certificate=rsa.crt", "Tls:Additional:0:Key=rsa.key");
        foreach (var name in new[] { "-noservername", "-servername mail.example.org" })
        {
            foreach (var (options, own, other) in new[] { ("", "One", "Two"), ("-tls1_2 -cipher aRSA", "Two", "One"), ("-sigalgs rsa_pss_rsae_sha256", "Two", "One") })
            {
                var seen = await _files.ConnectAsync(proxy.Port, $"{name} {options}");
                Assert.Contains($"1 s:CN = {own}", seen, StringComparison.Ordinal);
                Assert.DoesNotContain($"CN = {other}", seen, StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("portable")]
    public async Task A_folder_is_followed_and_a_wrong_file_harms_only_itself(string transport)
    {
        await _files.RunAsync("""
            mkdir -p all/b.example; issue ca ec CA; issue all/a ec a.example ca; issue all/gone ec gone.example ca
            issue b ec b.example ca; mv b.crt all/b.example/fullchain.pem; mv b.key all/b.example/privkey.pem; echo text > all/README
            """);
        await using var proxy = await StartAsync(transport, "Tls:Folder=all");
        Assert.Equal(["a.example", "b.example", "gone.example", "a.example"], await NamesAsync(proxy, "a.example", "b.example", "gone.example", "x.new.example"));

        // b.example is in the middle of a renewal: it gets a new certificate, but still has the old key.
        await _files.RunAsync("""
            rm all/gone.*; issue new ec '*.new.example' ca; cat new.crt new.key > all/new.pem; echo text > all/broken.crt
            issue b ec b.example ca; mv b.crt all/b.example/fullchain.pem
            """);
        proxy.Process.HangUp();
        await proxy.Process.SeeAsync("TLS files were reloaded");
        await proxy.Process.SeeAsync("does not belong to the certificate");
        Assert.Equal(["a.example", "b.example", "a.example", "*.new.example"], await NamesAsync(proxy, "a.example", "b.example", "gone.example", "x.new.example"));
    }

    private async Task RequireCiphersAsync(string ciphers) =>
        Assert.SkipWhen(await _files.RunAsync($"openssl ciphers {ciphers} 2> /dev/null || true") == "", $"this OpenSSL is built without {ciphers}");

    private async Task<string[]> NamesAsync(SmallProxy proxy, params string[] asked) =>
        [.. (await Task.WhenAll(asked.Select(name => _files.ConnectAsync(proxy.Port, $"-servername {name}")))).Select(seen => seen.Split("subject=CN = ")[^1].Split('\n')[0])];

    private async Task<SmallProxy> StartAsync(string transport, params string[] settings) =>
        await SmallProxy.StartWithAsync(await SmallProxy.ConfigureAsync(_files.Folder, transport, 1), ["Listeners:0:Tls=implicit", .. settings]);
}
