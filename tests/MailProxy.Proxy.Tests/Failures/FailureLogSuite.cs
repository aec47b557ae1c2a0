using System.Text;
using MailProxy.Proxy.Failures;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.Proxy.Tests.Failures;

/// <summary>How failures that are not the user's fault are logged: one line with the address and the reason.</summary>
public abstract class FailureLogSuite(RigTransport on)
{
    // The beginning of a ClientHello.
    private static readonly byte[] Hello = [22, 3, 1, 0, 200, 1, 0, 0, 196, 3, 3, 10, 13, 10];

    [Fact]
    public async Task A_login_refused_by_a_store_is_logged_with_store_and_address()
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await LogInAsync(rig);
        var proxy = await store.AcceptOneAsync();
        await proxy.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
        await proxy.ExpectAsync("L AUTHENTICATE PLAIN *");
        await proxy.SendLineAsync("L NO [AUTHENTICATIONFAILED] not you");
        await client.ExpectAsync("a NO [UNAVAILABLE] *");
        await OneLineAsync(
            rig, client, LogLevel.Error,
            $"failed while StoreLogin: store_refused_login (user <alice@example.org>, store-1 ({rig.HostAndPortOf("store-1", 143)}): login: NO [AUTHENTICATIONFAILED] not you)");
    }

    [Theory]
    [InlineData(StoreTlsMode.StartTls)]
    [InlineData(StoreTlsMode.Implicit)]
    public async Task A_rejected_store_certificate_is_logged_with_the_reason(StoreTlsMode tls)
    {
        await using var rig = new ProxyRig(on);
        rig.Router.AddStore("store-1", tls);
        await using var store = await rig.StoreAsync("store-1", 143);
        var client = await LogInAsync(rig);
        var proxy = await store.AcceptOneAsync();
        if (tls == StoreTlsMode.StartTls)
        {
            await proxy.SendLineAsync("* OK hello");
            await proxy.ExpectAsync("T STARTTLS");
            await proxy.SendLineAsync("T OK begin");
        }

        _ = proxy.Connection.Features.Get<ITlsFeature>()!.BecomeServerAsync(new TestAuthority().ServerSettings(), CancellationToken.None).AsTask();
        await client.ExpectAsync("a NO [UNAVAILABLE] *");
        await OneLineAsync(
            rig, client, LogLevel.Warning,
            $": store_tls_failed (user <alice@example.org>, store-1 ({rig.HostAndPortOf("store-1", 143)}): TLS failed: its certificate is signed by an unknown CA, CN=Test CA "
            + "(CN=localhost, valid from 1990-01-01 to 2099-01-01))");
        await Eventually.TrueAsync(() => rig.Node.RefusedLogins.Of(_ => true, 1) is [{ Cause: FailureCause.StoreCertificate }]);
    }

    [Theory]
    [InlineData("a CAPABILITY\r\n", "it sent plain text, not TLS")]
    [InlineData("", null)]
    public async Task Plain_text_on_a_tls_port_is_logged_and_a_port_check_is_not(string sent, string? reason)
    {
        await using var rig = new ProxyRig(on);
        var client = await rig.ConnectAsync(MailProtocol.Imap, ListenerTlsMode.Implicit);
        await client.Connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes(sent));
        if (reason is null)
        {
            await client.EndAsync();
        }

        await rig.Log.SeeAsync(" ended while Encrypting: ");
        Assert.Equal(
            reason is null ? 0 : 1,
            rig.Log.Entries.Count(entry => entry.Level == LogLevel.Information && entry.Text.EndsWith($" got no TLS: {reason}", StringComparison.Ordinal)));
        Assert.Equal(reason is null ? 0 : 1, rig.Log.Entries.Count(entry => entry.Level > LogLevel.Debug));
    }

    [Fact]
    public async Task A_program_without_encryption_on_a_tls_port_is_logged()
    {
        await using var rig = new ProxyRig(on);
        var client = await rig.ConnectAsync(MailProtocol.Imap, ListenerTlsMode.Implicit);
        var gone = client.ExpectGoneAsync();
        await Eventually.TrueAsync(() => gone.IsCompleted, between: () => rig.Time.Advance(TimeSpan.FromSeconds(1)));

        await gone;
        await rig.Log.SeeAsync("got no TLS: it started no TLS within 15 s; a mail client without encryption would wait for a greeting here");
    }

    [Theory]
    [InlineData(MailProtocol.Imap)]
    [InlineData(MailProtocol.Pop3)]
    [InlineData(MailProtocol.Submission)]
    [InlineData(MailProtocol.Sieve)]
    [InlineData(MailProtocol.Mx)]
    public async Task Tls_on_a_port_with_starttls_or_without_tls_is_logged(MailProtocol protocol)
    {
        await using var rig = new ProxyRig(on);
        foreach (var (tls, reason) in new[] { (ListenerTlsMode.StartTls, "it started TLS at once, but on this port TLS starts with STARTTLS"),
            (ListenerTlsMode.None, "it started TLS, but this port has no TLS") })
        {
            var client = await rig.ConnectAsync(protocol, tls);
            await client.ReadLineAsync();
            await client.Connection.Transport.Output.WriteAsync(Hello);
            await rig.Log.SeeAsync($"got no TLS: {reason}");
        }
    }

    private static async Task<DialogueClient> LogInAsync(ProxyRig rig)
    {
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        return client;
    }

    // Asserts that the failure has exactly one log line above Debug. It first waits for the Debug line that each session writes at its end.
    private static async Task OneLineAsync(ProxyRig rig, DialogueClient client, LogLevel level, string end)
    {
        await client.EndAsync();
        await rig.Log.SeeAsync(" ended while ");
        var line = Assert.Single(rig.Log.Entries, entry => entry.Level > LogLevel.Debug);
        Assert.Equal(level, line.Level);
        Assert.EndsWith(end, line.Text, StringComparison.Ordinal);
    }
}
