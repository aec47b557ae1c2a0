using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>The program on a system that has a newer OpenSSL than Debian 12, and no other.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class NewerOpenSslTests : IDisposable
{
    private const string PostQuantum = "Negotiated TLS1.3 group: X25519MLKEM768";

    private static readonly string OpenSsl4 = ShippedFile.Path("TestResults", "openssl-4");

    private readonly OpenSslFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("linux", false)]
    [InlineData("linux", true)]
    [InlineData("portable", false)]
    public async Task On_the_debian_of_the_container_image_the_key_exchange_is_post_quantum(string transport, bool hasExampleCurves)
    {
        Assert.Contains("ARG BASE=debian:13-slim", await File.ReadAllLinesAsync(ShippedFile.Path("deploy", "containers", "Dockerfile"), TestContext.Current.CancellationToken));
        Assert.SkipUnless(Debian13.CanRun("/usr/bin/openssl") && MailProxyProcess.Packed is not null, "needs root, the packed program, and Debian 13 from tests/install");
        var within = Debian13.Within(_files.Folder.Path, MailProxyProcess.Packed!);
        var row = File.ReadLines(ShippedFile.Path("docs", "settings-node.md")).Single(line => line.StartsWith("| `Curves`", StringComparison.Ordinal));
        string[] curves = hasExampleCurves ? [$"MAILPROXY__Tls__Curves={row.Split("e.g. ")[1].Split('.')[0]}"] : [];

        await ExpectPostQuantumAsync(transport, [.. within, "env", .. curves], $"{string.Join(' ', within)} openssl");
    }

    [Theory]
    [InlineData("linux")]
    [InlineData("portable")]
    public async Task A_system_with_only_openssl_4_is_served(string transport)
    {
        Assert.SkipUnless(File.Exists($"{OpenSsl4}/bin/openssl") && await Namespaces.CanMountAsync(), "needs root, and OpenSSL 4 from tests/install");
        const string HideVersion3 = """
            set -eu
            "$0" is-own --mount
            for file in /usr/lib/*/lib{ssl,crypto}.so.3; do mount --bind /dev/null "$file"; done
            exec env "$@"
            """;

        await ExpectPostQuantumAsync(
            transport, [.. Namespaces.New("--mount"), "bash", "-c", HideVersion3, Namespaces.Tool, $"LD_LIBRARY_PATH={OpenSsl4}/lib"], $"{OpenSsl4}/bin/openssl");
    }

    private async Task ExpectPostQuantumAsync(string transport, string[] wrapper, string openssl)
    {
        await _files.RunAsync("issue ca ec CA; issue mail ec mail.example.org ca");
        var https = HeldPort.Take();
        string[] settings = ["Listeners__0__Tls=implicit", "Tls__Certificate=mail.crt", "Tls__Key=mail.key", $"Http__Listen=127.0.0.1:{https}", "Http__Tls=true"];
        await using var proxy = await SmallProxy.StartAsync(
            await SmallProxy.ConfigureAsync(_files.Folder, transport, 1), [.. wrapper, .. settings.Select(setting => $"MAILPROXY__{setting}")]);

        var imap = await _files.RunAsync($"printf 'a LOGOUT\\r\\n' | {openssl} s_client -connect 127.0.0.1:{proxy.Port} -ign_eof 2>&1 || true");

        Assert.Contains(PostQuantum, imap, StringComparison.Ordinal);
        Assert.Contains("a OK", imap, StringComparison.Ordinal);
        Assert.Contains(PostQuantum, await _files.RunAsync($"{openssl} s_client -connect 127.0.0.1:{https} < /dev/null 2>&1 || true"), StringComparison.Ordinal);
    }
}
