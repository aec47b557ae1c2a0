using System.Diagnostics;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Certificates;

/// <summary>Let's Encrypt's test CA, with a DNS server that resolves every name to 127.0.0.1. The CA rejects a fifth of all nonces.</summary>
internal sealed class Pebble : WatchedProcess
{
    private Pebble(ProcessStartInfo start, int port, int dnsAdmin)
        : base(start) => (Url, DnsAdmin) = ($"https://localhost:{port}/dir", $"http://127.0.0.1:{dnsAdmin}");

    public string Url { get; }

    /// <summary>The URL at which the DNS server takes records.</summary>
    public string DnsAdmin { get; }

    /// <summary>Starts Pebble. Writes <c>ca.crt</c>, the CA that signed Pebble's own HTTPS certificate.</summary>
    /// <param name="challengePort">The port on which Pebble validates challenges, instead of 80 and 443.</param>
    /// <param name="seconds">The lifetime of the certificates that it issues.</param>
    /// <param name="externalKey">The HMAC key of the external account "customer", in base64url; null if accounts need no binding.</param>
    public static async Task<Pebble> StartAsync(OpenSslFolder files, int challengePort, int seconds = 7_776_000, string? externalKey = null)
    {
        ForeignProgram.Require("pebble", "pebble-challtestsrv");
        var (port, dns, dnsAdmin) = (HeldPort.Take(), HeldPort.Take(), HeldPort.Take());
        await files.RunAsync("issue ca ec CA; issue pebble ec localhost ca");
        var settings = new
        {
            listenAddress = $"127.0.0.1:{port}",
            certificate = "pebble.crt",
            privateKey = "pebble.key",
            httpPort = challengePort,
            tlsPort = challengePort,
            certificateValidityPeriod = seconds,
            externalAccountBindingRequired = externalKey is not null,
            externalAccountMACKeys = externalKey is null ? null : new { customer = externalKey },
        };
        await File.WriteAllTextAsync(files.File("pebble.json"), JsonSerializer.Serialize(new { pebble = settings }));
        var script = $"""
            pebble-challtestsrv -dns01 127.0.0.1:{dns} -management 127.0.0.1:{dnsAdmin} -defaultIPv6 '' -http01 '' -https01 '' -tlsalpn01 '' &
            PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=20 pebble -strict -config pebble.json -dnsserver 127.0.0.1:{dns} &
            for port in {dns} {dnsAdmin} {port}; do until (exec 3<>/dev/tcp/127.0.0.1/$port) 2>/dev/null; do sleep 0.1; done; done
            echo Both listen.
            wait
            """;
        var pebble = new Pebble(new ProcessStartInfo("bash", ["-c", script]) { WorkingDirectory = files.Folder.Path }, port, dnsAdmin);
        await pebble.SeeAsync("Both listen.");
        return pebble;
    }
}
