using System.Buffers.Text;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MailProxy.Certificates.Acme;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes.Configuration;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>What operators and CAs can ask of a proxy that uses ACME. The CA is Pebble.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class AcmeControlTests : IDisposable
{
    private const string InUse = "ACME: the certificate for ";

    private readonly OpenSslFolder _files = new();
    private readonly int _asked = HeldPort.Take();
    private readonly int _admin = HeldPort.Take();
    private string[] _settings = [];

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task The_key_stays_from_the_file_on_until_the_operator_asks_for_a_new_one()
    {
        await using var pebble = await Pebble.StartAsync(_files, _asked);
        await _files.RunAsync("issue mail ec mail.example.org ca");
        var hash = (await _files.RunAsync("openssl pkey -in mail.key -pubout -outform der | sha256sum"))[..64];
        string renewed;
        await using (var proxy = await StartAsync(pebble.Url, "Acme:KeepKey=true", "Tls:Certificate=mail.crt", "Tls:Key=mail.key"))
        {
            await proxy.Process.SeeAsync(InUse);
            var first = await ServedAsync(proxy);
            Assert.Equal(hash, first.Key);
            Assert.Matches($@"(?s)small +\(not served\) .*mail\.crt.*small +mail.example.org, \(default\) +ecdsa .*Pebble.*TLSA 3 1 1 {hash}", await RunAsync(0));

            Assert.Contains("small serves a new certificate for mail.example.org", await RunAsync(0, "renew"), StringComparison.Ordinal);
            var second = await ServedAsync(proxy);
            Assert.Equal((false, hash), (second.Serial == first.Serial, second.Key));

            var told = JsonNode.Parse(await RunAsync(0, "renew", "--new-key", "--json"))!["proxies"]![0]!["certificate"]!;
            Assert.Equal(((string)told["serial"]!, renewed = (string)told["keyHash"]!), await ServedAsync(proxy));
            Assert.NotEqual(hash, renewed);
        }

        await using var again = await StartAsync(pebble.Url, "Acme:KeepKey=true", "Acme:Names:0=imap.example.org", "Acme:Names:1=mail.example.org");
        await again.Process.SeeAsync(InUse);
        var last = await ServedAsync(again);
        Assert.Equal(renewed, last.Key);

        await pebble.KillAsync();
        Assert.Contains("small has no new certificate: localhost does not answer", await RunAsync(1, "renew"), StringComparison.Ordinal);
        Assert.Equal(last, await ServedAsync(again));
    }

    [Fact]
    public async Task The_ca_decides_when_to_renew()
    {
        await using var pebble = await Pebble.StartAsync(_files, _asked);
        await using var ca = new AdvisingCa(pebble, _files) { Info = Window(70, 71) };
        await ca.StartAsync();
        await using var proxy = await StartAsync(ca.Url);
        await proxy.Process.SeeAsync("the CA asks for renewal between");
        var listed = JsonNode.Parse(await RunAsync(0, "--json"))!["proxies"]![0]!["acme"]!;
        Assert.InRange(((DateTimeOffset)listed["renewAt"]! - DateTimeOffset.UtcNow).TotalDays, 69.9, 71);
        var first = await ServedAsync(proxy);

        foreach (var (info, complaint) in new[] { (Window(-1, -2), "does not end after it starts"), ("{}", "has no start"), ("<html>", "is not JSON") })
        {
            ca.Info = info;
            proxy.Process.HangUp();
            await proxy.Process.SeeAsync(complaint);
        }

        // A window in the past stands for a revocation. The CA names it for the new certificate too, which must not cause a series of orders.
        ca.Info = Window(-2, -1);
        proxy.Process.HangUp();
        await proxy.Process.SeeTwiceAsync("see https://ca.example/-2");
        Assert.Equal([null, ca.Issued[0]], ca.Orders);
        Assert.NotEqual(first.Key, (await ServedAsync(proxy)).Key);

        ca.MarkReplaced();
        await RunAsync(0, "renew");
        Assert.Equal([null, ca.Issued[0], null], ca.Orders.Take(3));

        static string Window(int from, int to) => $$"""
            { "suggestedWindow": { "start": "{{DateTime.UtcNow.AddDays(from):O}}", "end": "{{DateTime.UtcNow.AddDays(to):O}}" }, "explanationURL": "https://ca.example/{{from}}" }
            """;
    }

    [Fact]
    public void A_serial_number_keeps_its_leading_zero_in_the_identifier()
    {
        // The values are those of RFC 9773 4.1.
        using var key = ECDsa.Create();
        var request = new CertificateRequest("CN=example.com", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(Convert.FromHexString("69885B6B87464041E1B37B847BA0AE2CDE01C8D4")));
        using var certificate = request.Create(
            request.SubjectName, X509SignatureGenerator.CreateForECDsa(key), TestAuthority.NotBefore, TestAuthority.NotAfter, [0x87, 0x65, 0x43, 0x21]);
        Assert.Equal("aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE", RenewalAdvice.IdOf(certificate));
    }

    [Fact]
    public async Task An_external_account_is_bound_once()
    {
        var key = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));
        await using var pebble = await Pebble.StartAsync(_files, _asked, externalKey: key);
        await _files.RunAsync("openssl rand -base64 32 > eab.key");
        await using (var proxy = await StartAsync(pebble.Url, "Acme:ExternalAccount=customer", "Acme:ExternalAccountKeyFile=eab.key"))
        {
            await proxy.Process.SeeAsync("ACME: the CA answered 403");
            await File.WriteAllTextAsync(_files.File("eab.key"), key + "\r\n", TestContext.Current.CancellationToken);
            proxy.Process.HangUp();
            await proxy.Process.SeeAsync(InUse);
        }

        await using (var again = await StartAsync(pebble.Url, "Acme:Names:0=other.example.org"))
        {
            await again.Process.SeeAsync(InUse);
        }

        await using var stranger = await StartAsync(pebble.Url, "Acme:Folder=empty");
        await stranger.Process.SeeAsync("set Acme:ExternalAccount");
    }

    [Fact]
    public async Task A_wildcard_and_its_domain_are_proved_by_two_records_with_one_name()
    {
        ForeignProgram.Require("curl");
        await using var pebble = await Pebble.StartAsync(_files, _asked);
        var command = await ScriptAsync($$"""
            echo "$1 $2" >> {{_files.File("calls")}}
            if [ $1 = add ]; then path=set-txt; else path=clear-txt; fi
            curl -sf --noproxy '*' -d "{\"host\": \"$2\", \"value\": \"$3\"}" {{pebble.DnsAdmin}}/$path
            """);
        using var web = Occupy();
        await using var proxy = await StartAsync(
            pebble.Url, "Acme:Challenge=dns-01", $"Acme:DnsCommand={command}", "Acme:Names:0=*.example.org", "Acme:Names:1=example.org",
            "Acme:Names:2=mail.example.org");
        await proxy.Process.SeeAsync(InUse);
        await ServedAsync(proxy);
        Assert.Equal(["add", "add", "remove", "remove"], (await _files.RunAsync("sed 's/ _acme-challenge.example.org.$//' calls")).Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public void A_name_that_a_wildcard_covers_is_not_ordered() => Assert.Equal(
        ["*.example.org", "example.org", "a.b.example.org", "*.b2.example.org", "mail.example.net"],
        AcmeOptions.WithoutCovered(["mail.example.org", "*.example.org", "example.org", "a.b.example.org", "*.b2.example.org", "mail.example.net"]));

    [Theory]
    [InlineData("echo 'no such zone' >&2; exit 3", 300, "exit code 3: no such zone")]
    [InlineData("head -c 3000000 /dev/zero | tr '\\0' x | tee /dev/stderr; exit 1", 300, "exit code 1: xxx")]
    [InlineData("exec tail -f /dev/null", 1, "took more than 1 s")]
    public async Task A_dns_command_that_fails_is_explained_and_asked_to_tidy_up(string script, int seconds, string expected)
    {
        var options = new AcmeOptions { DnsCommand = await ScriptAsync($"[ $1 = add ] || exit 9\n{script}"), DnsTimeout = TimeSpan.FromSeconds(seconds) };
        var log = new RecordingLogger();
        var failure = await Assert.ThrowsAsync<AcmeException>(() => new DnsCommand(options, log, TimeProvider.System).WithRecordsAsync(
            [new("a.example.org", "t", "t.k"), new("b.example.org", "u", "u.k")], () => throw new InvalidOperationException(), CancellationToken.None));
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        Assert.Contains("_acme-challenge.a.example.org. may still be there", Assert.Single(log.Entries).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_shell_reads_the_arguments_of_the_dns_command()
    {
        var options = new AcmeOptions { DnsCommand = await ScriptAsync($"echo \"$# $2\" > {_files.File("calls")}") };
        await new DnsCommand(options, NullLogger.Instance, TimeProvider.System)
            .WithRecordsAsync([new("a b;$(echo c)", "t", "t.k")], () => Task.CompletedTask, CancellationToken.None);
        Assert.Equal("3 _acme-challenge.a b;$(echo c).\n", await _files.RunAsync("cat calls"));
    }

    [Theory]
    [InlineData("Acme:Names:0=*.example.org", "is a wildcard, which needs")]
    [InlineData("Acme:Challenge=dns-01", "is not the full path")]
    [InlineData("Acme:Challenge=dns-01,Acme:DnsCommand=/bin/sh -c true", "Arguments are not allowed")]
    [InlineData("Acme:Challenge=dns-01,Acme:DnsCommand=/bin/true,Acme:Names:0=a.*.example.org", "is not a host name")]
    [InlineData("Acme:DnsCommand=/bin/true", "used only if")]
    [InlineData("Acme:ExternalAccount=customer", "needs both")]
    [InlineData("Acme:ExternalAccount=customer,Acme:ExternalAccountKeyFile=proxy.json", "in base64url")]
    public async Task Wrong_settings_are_explained(string settings, string expected)
    {
        var file = await SmallProxy.ConfigureAsync(_files.Folder, "auto", 1);
        var error = Assert.Throws<InvalidConfigurationException>(
            () => ConfigurationLoader.Load<ProxyConfig>(file, ["Acme:Server=https://localhost/dir", .. settings.Split(',')]));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_busy_port_stops_only_a_proxy_without_a_valid_certificate()
    {
        await using var pebble = await Pebble.StartAsync(_files, _asked);
        await using (var first = await StartAsync(pebble.Url))
        {
            await first.Process.SeeAsync(InUse);
        }

        using var web = Occupy();
        await using var refused = MailProxyProcess.Start(["proxy", .. Options(), "--set", "Acme:Folder=empty"]);
        Assert.Equal((1, 1), (await refused.ExitAsync(), refused.CountOf("because it has no valid certificate")));

        await using var proxy = await StartAsync(pebble.Url);
        var saved = await ServedAsync(proxy);
        Assert.Contains("set Acme:Listen", await RunAsync(1, "renew"), StringComparison.Ordinal);
        web.Stop();
        await RunAsync(0, "renew");
        Assert.NotEqual(saved, await ServedAsync(proxy));
    }

    private TcpListener Occupy()
    {
        var web = new TcpListener(IPAddress.Loopback, _asked);
        web.Start();
        return web;
    }

    private async Task<string> ScriptAsync(string text)
    {
        await _files.RunAsync($"cat > 'dns hook' <<'END'\n#!/bin/sh\n{text}\nEND\nchmod +x 'dns hook'");
        return _files.File("dns hook");
    }

    private async Task<SmallProxy> StartAsync(string server, params string[] settings)
    {
        await _files.RunAsync("[ -e acme.key ] || openssl rand -out acme.key 32; openssl rand -hex 32 > admin.token");
        _settings =
        [
            $"Acme:Server={server}", "Acme:AcceptTerms=true", "Acme:Authorities=ca.crt", "Acme:KeyFile=acme.key", "Acme:KeyType=ecdsa", "Acme:Folder=copy",
            $"Acme:Listen=127.0.0.1:{_asked}", "Listeners:0:Tls=implicit", $"Admin:Port={_admin}", "Admin:TokenFile=admin.token", .. settings,
        ];
        return await SmallProxy.StartWithAsync(await SmallProxy.ConfigureAsync(_files.Folder, "auto", 1), _settings);
    }

    private string[] Options() => ["--config", _files.File("proxy.json"), .. _settings.SelectMany(setting => new[] { "--set", setting })];

    private async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        await using var command = MailProxyProcess.Start(["certificates", .. arguments, .. Options()]);
        Assert.True(await command.ExitAsync() == exitCode, command.Output);
        return command.Output;
    }

    // Returns the serial number and the key's hash of the certificate that a client gets. The certificate must be from Pebble.
    private async Task<(string Serial, string Key)> ServedAsync(SmallProxy proxy)
    {
        using var served = X509Certificate2.CreateFromPem(await _files.ConnectAsync(proxy.Port, "-servername mail.example.org"));
        Assert.Contains("Pebble", served.Issuer, StringComparison.Ordinal);
        return (served.SerialNumber, Convert.ToHexStringLower(SHA256.HashData(served.PublicKey.ExportSubjectPublicKeyInfo())));
    }
}
