using System.Net;
using System.Net.Http.Json;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>Two proxies get customers' certificates from Pebble. Each proxy has an /etc/hosts of its own in place of the DNS.</summary>
public sealed class CustomerCertificateTests : IAsyncLifetime
{
    // The proxies' own name has the first address. The first proxy answers at port 80 of the second, and nobody at the third.
    private const string Own = "127.0.0.1";
    private const string Probed = "127.0.0.77";
    private const string Elsewhere = "127.0.0.78";

    private readonly OpenSslFolder _files = new();
    private readonly DevClusterFixture _cluster = new();
    private readonly int _asked = HeldPort.Take();

    public ValueTask InitializeAsync() => _cluster.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public Task Some_domains_get_their_certificates_and_a_wrong_one_stops_nobody() => RunAsync(domains: 8, wrong: 2);

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public Task Two_hundred_domains_get_their_certificates_and_ten_wrong_ones_stop_nobody() => RunAsync(domains: 200, wrong: 10);

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task A_certificate_is_renewed_while_a_name_that_the_ca_refuses_waits()
    {
        await PrepareAsync([], new() { ["mail.example.org"] = Own, ["mail.good.example"] = Own, ["mail.bad.example"] = Own });
        await File.WriteAllTextAsync(_files.File("customers"), "mail.bad.example\nmail.good.example\n");
        await using var pebble = await Pebble.StartAsync(_files, _asked, seconds: 18);
        using var http = new HttpClient();
        (await http.PostAsJsonAsync($"{pebble.DnsAdmin}/add-a", new { host = "mail.bad.example", addresses = new[] { Elsewhere } })).EnsureSuccessStatusCode();
        await using var proxy = await StartAsync(pebble, "only", $"{Own}:{_asked}", "copy");
        var (ends, refused) = (new HashSet<string>(), "");

        await Eventually.TrueAsync(
            async () =>
            {
                var lines = (await AskAsync(proxy, "certificates"))["customers"]!.AsArray();
                ends.UnionWith(lines.Select(line => (string?)line!["validUntil"]).OfType<string>());
                refused = lines.FirstOrDefault(line => (string?)line!["state"] == "failed")?.ToJsonString() ?? "";
                return ends.Count > 1 && refused.Length > 0;
            },
            () => proxy.Process.Output, everyMilliseconds: 1_000);

        Assert.Matches("mail.bad.example.*the CA refused.*The next attempt is at", refused);
        Assert.Equal(1, proxy.Process.CountOf("ordering a customer's certificate for mail.bad.example"));
    }

    private static async Task<bool> ServesAsync(SecondProxy proxy, string name)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, proxy.Port);
        await using var tls = new SslStream(socket.GetStream());
        var fits = false;
        try
        {
            // Pebble makes a new root at each start, so the certificate is looked at, and then refused.
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = name,
                RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                {
                    fits = ((X509Certificate2)certificate!).MatchesHostname(name) && chain!.ChainElements.Count > 1;
                    return false;
                },
            });
        }
        catch (AuthenticationException)
        {
            return fits;
        }

        throw new InvalidOperationException("The handshake was not refused.");
    }

    private async Task RunAsync(int domains, int wrong)
    {
        await using var pebble = await Pebble.StartAsync(_files, _asked);
        var names = Enumerable.Range(0, domains).Select(number => $"mail.d{number}.example").ToList();
        var hosts = names.Index().ToDictionary(one => one.Item, one => one.Index < wrong ? Elsewhere : one.Index % 2 == 0 ? Own : Probed);
        hosts.Remove(names[1]);
        (hosts["mail.example.org"], hosts["post.listed.example"]) = (Own, Own);
        await PrepareAsync([.. names.Select(name => name["mail.".Length..])], hosts);

        await using (var second = await StartAsync(pebble, "second", $"{Own}:{_asked}", "copy-2"))
        await using (var first = await StartAsync(pebble, "first", $"{Probed}:80", "copy-1"))
        {
            var states = await StatesAsync(first, valid: domains - wrong, elsewhere: wrong, TimeSpan.FromSeconds(120 + (3 * domains)));
            Assert.Contains($"it leads to {Elsewhere}", (string?)states[names[0]]["problem"], StringComparison.Ordinal);
            Assert.Equal("it has no address in the DNS", (string?)states[names[1]]["problem"]);
            await ExpectServedAsync(names, wrong, first, second);
            Assert.DoesNotMatch(@"ACME|d[01]\.example", (await AskAsync(first, "status"))["problems"]!.ToJsonString());
        }

        // The second comes back as a new pod, without its copy.
        await using var pod = await StartAsync(pebble, "second", $"{Own}:{_asked}", "copy-3");
        await using var again = await StartAsync(pebble, "first", $"{Probed}:80", "copy-1");
        await ExpectServedAsync(names, wrong, again, pod);
        await StatesAsync(again, valid: domains - wrong, elsewhere: wrong, TimeSpan.FromMinutes(3));
        Assert.Equal(1 + domains - wrong, pebble.CountOf("Added order"));

        hosts[names[0]] = Own;
        await WriteHostsAsync(hosts);
        await File.WriteAllTextAsync(_files.File("customers"), "post.listed.example\n");
        await StatesAsync(again, valid: domains - wrong + 2, elsewhere: wrong - 1, TimeSpan.FromMinutes(3));
        await ExpectServedAsync([names[1], names[0], "post.listed.example"], 1, again, pod);
        Assert.Equal(3 + domains - wrong, pebble.CountOf("Added order"));
    }

    private static async Task ExpectServedAsync(List<string> names, int wrong, params SecondProxy[] proxies)
    {
        foreach (var proxy in proxies)
        {
            foreach (var (index, name) in names.Index())
            {
                Assert.Equal((name, index >= wrong), (name, await ServesAsync(proxy, name)));
            }
        }
    }

    private async Task PrepareAsync(string[] domains, Dictionary<string, string> hosts)
    {
        Assert.SkipUnless(await Namespaces.CanMountAsync() && await Namespaces.AreOwnAsync("--net"), "needs root, and the network of tests/run");
        await WriteHostsAsync(hosts);
        await File.WriteAllTextAsync(
            _files.File("users.json"), JsonSerializer.Serialize(new { domains = domains.Append("example.org"), users = Array.Empty<int>() }));
        await _files.RunAsync("openssl rand -out acme.key 32; echo 'hosts: files' > nsswitch.conf; touch customers");
    }

    private Task WriteHostsAsync(Dictionary<string, string> hosts) =>
        File.WriteAllLinesAsync(_files.File("hosts"), hosts.Select(host => $"{host.Value} {host.Key}.").Prepend($"{Own} localhost"));

    private Task<SecondProxy> StartAsync(Pebble pebble, string name, string listen, string copy) => SecondProxy.StartWithinAsync(
        [
            .. Namespaces.New("--mount"), "sh", "-ec",
            $"mount --bind {_files.File("hosts")} /etc/hosts; mount --bind {_files.File("nsswitch.conf")} /etc/nsswitch.conf; exec \"$@\"", "sh",
        ],
        _cluster, _files.Folder, name, "Listeners:0:Tls=implicit", $"Directory:File:Path={_files.File("users.json")}", "Log:Level=information",
        $"Acme:Server={pebble.Url}", "Acme:AcceptTerms=true", $"Acme:Authorities={_files.File("ca.crt")}", $"Acme:KeyFile={_files.File("acme.key")}",
        "Acme:KeyType=ecdsa", "Acme:Names:0=mail.example.org", "Acme:CustomerNames:0=mail.{domain}", $"Acme:CustomerFile={_files.File("customers")}",
        $"Acme:Listen={listen}", $"Acme:Folder={copy}");

    private static async Task<JsonNode> AskAsync(SecondProxy proxy, string command) =>
        JsonNode.Parse((await InProcess.RunAsync(command, "--json", "--config", proxy.File)).StandardOutput)!;

    // Waits until both proxies have all the valid certificates.
    private static async Task<Dictionary<string, JsonNode>> StatesAsync(SecondProxy proxy, int valid, int elsewhere, TimeSpan patience)
    {
        Dictionary<string, JsonNode> lines = [];
        await Eventually.TrueAsync(
            async () =>
            {
                lines = (await AskAsync(proxy, "certificates"))["customers"]?.AsArray().ToDictionary(line => (string)line!["name"]!, line => line!) ?? [];
                return lines.Values.Count(line => (string?)line["state"] == "valid" && line["problem"] is null) == valid
                    && lines.Values.Count(line => (string?)line["state"] == "elsewhere") == elsewhere;
            },
            () => $"{string.Join('\n', lines.Values.Select(line => line.ToJsonString()))}\n{proxy.Process.Output}", everyMilliseconds: 1_000, within: patience);
        return lines;
    }
}
