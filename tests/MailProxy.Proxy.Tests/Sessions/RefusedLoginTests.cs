using System.Collections.Concurrent;
using MailProxy.Directory;
using MailProxy.Proxy.Accept;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>The side effects of a refused login: the log line, and the address against which the failure is counted.</summary>
public sealed class RefusedLoginTests
{
    [Theory]
    [InlineData(AuthenticationOutcome.WrongPassword, "[AUTHENTICATIONFAILED]", "bad_credentials (user <bob>, wrong password: said so)")]
    [InlineData(AuthenticationOutcome.NoSuchUser, "[AUTHENTICATIONFAILED]", "bad_credentials (user <bob>, unknown user: said so)")]
    [InlineData(AuthenticationOutcome.Disabled, "[CONTACTADMIN]", "user_disabled (user <bob>, said so)")]
    [InlineData(AuthenticationOutcome.Throttled, "[LIMIT]", "throttled (user <bob>, said so)")]
    [InlineData(AuthenticationOutcome.TemporarilyUnavailable, "[UNAVAILABLE]", "directory_unavailable (user <bob>, said so)")]
    public async Task Each_reason_is_logged_in_one_line_at_the_usual_level(AuthenticationOutcome outcome, string heard, string told)
    {
        await using var rig = new ProxyRig(RigTransport.Portable) { Users = new VerdictDirectory(_ => new AuthenticationResult(outcome, Detail: "said so")) };
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync("a LOGIN bob secret");
        await client.ExpectAsync($"a NO {heard} *");
        await client.EndAsync();
        await rig.Log.SeeAsync("session ");
        var line = Assert.Single(rig.Log.Entries, entry => entry.Level >= LogLevel.Information);
        Assert.Matches(@"^imap login \S+ from 127\.0\.0\.1:\d+ failed while Authenticating: ", line.Text);
        Assert.EndsWith(told, line.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_name_is_bounded_and_can_write_neither_a_line_nor_the_rest_of_one()
    {
        await using var rig =
            new ProxyRig(RigTransport.Memory) { Users = new VerdictDirectory(_ => new AuthenticationResult(AuthenticationOutcome.NoSuchUser)) };
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync($"a LOGIN \"x>, wrong password) {new string('y', 180)}\" secret");
        await client.ExpectAsync("a NO *");
        Assert.EndsWith(
            $"(user <x\\u003e, wrong password) {new string('y', 108)}...>, unknown user)", await rig.Log.SeeAsync("failed while"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_twenty_a_minute_refusals_are_counted_and_logged_as_one_line()
    {
        await using var rig =
            new ProxyRig(RigTransport.Portable) { Users = new VerdictDirectory(_ => new AuthenticationResult(AuthenticationOutcome.WrongPassword)) };
        rig.Limits.LoginAttempts = 100;
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");
        for (var number = 0; number < 50; number++)
        {
            await client.SendLineAsync($"a LOGIN user{number} secret");
            await client.ExpectAsync("a NO *");
        }

        Assert.Equal(20, rig.Log.Entries.Count(entry => entry.Text.Contains("failed while", StringComparison.Ordinal)));
        rig.Time.Advance(TimeSpan.FromMinutes(1));
        await rig.Log.SeeAsync("30 more logins and recipients from 127.0.0.1 were refused within a minute");
    }

    [Theory]
    [InlineData("nobody@example.org", "550 5.1.1 *", "no_such_user")]
    [InlineData("someone@example.net", "550 5.7.1 *", "relay_denied")]
    public async Task A_refused_recipient_has_one_line_beside_that_of_its_fate(string recipient, string heard, string told)
    {
        await using var rig = new ProxyRig(RigTransport.Portable);
        var client = await rig.ConnectAsync(MailProtocol.Mx);
        await client.ExpectAsync("220 *");
        await client.SendLineAsync("EHLO client.example.net");
        await client.ExpectUntilAsync("250 *");
        await client.SendLineAsync("MAIL FROM:<me@example.net>");
        await client.ExpectAsync("250 *");
        await client.SendLineAsync($"RCPT TO:<{recipient}>");
        await client.ExpectAsync(heard);
        await client.EndAsync();
        await rig.Log.SeeAsync("session ");
        var line = Assert.Single(rig.Log.Entries, entry => entry.Level >= LogLevel.Information && !entry.Text.StartsWith("mx mail ", StringComparison.Ordinal));
        Assert.Matches($@"^mx recipient <{recipient}> from 127\.0\.0\.1:\d+ in \S+: {told} \(", line.Text);
    }

    [Fact]
    public async Task A_login_without_required_tls_is_logged_without_the_name()
    {
        await using var rig = new ProxyRig(RigTransport.Memory) { ClearText = MailProxy.Proxy.Login.Authenticate.ClearTextPolicy.Never };
        var client = await rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync("a LOGIN bob secret");
        await client.ExpectAsync("a NO [PRIVACYREQUIRED] *");
        Assert.EndsWith("tls_required (user <->, a login without TLS)", await rig.Log.SeeAsync("failed while"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(MailProtocol.Imap, "i ID (\"x-originating-ip\" \"192.0.2.7\" \"x-originating-port\" \"5\")", "i OK *", "a LOGIN bob secret", "a NO *")]
    [InlineData(MailProtocol.Pop3, "XCLIENT ADDR=192.0.2.7 PORT=5", "+OK*", "USER bob\r\nPASS secret", "-ERR *")]
    [InlineData(MailProtocol.Submission, "EHLO front\r\nXCLIENT ADDR=192.0.2.7 PORT=5", "220 *", "EHLO front\r\nAUTH PLAIN AGJvYgBzZWNyZXQ=", "535 *")]
    [InlineData(MailProtocol.Pop3, "PROXY TCP4 192.0.2.7 192.0.2.8 5 110", "+OK*", "USER bob\r\nPASS secret", "-ERR *")]
    public async Task The_directory_gets_the_client_that_a_trusted_peer_names(MailProtocol protocol, string word, string heard, string login, string refused)
    {
        var clients = new ConcurrentQueue<string?>();
        await using var rig = new ProxyRig(RigTransport.Portable)
        {
            TrustedPeers = ["127.0.0.1"],
            ProxyHeader = word.StartsWith("PROXY", StringComparison.Ordinal) ? ProxyHeaderMode.Required : ProxyHeaderMode.Off,
            Users = new VerdictDirectory(request =>
            {
                clients.Enqueue(request.Client?.ToString());
                return new AuthenticationResult(AuthenticationOutcome.WrongPassword);
            }),
        };
        var client = await rig.ConnectAsync(protocol);
        if (rig.ProxyHeader == ProxyHeaderMode.Off)
        {
            await client.ExpectAsync(protocol == MailProtocol.Imap ? "* OK *" : protocol == MailProtocol.Pop3 ? "+OK *" : "220 *");
        }

        await client.SendLineAsync(word);
        await client.ExpectUntilAsync(heard);
        await client.SendLineAsync(login);
        await client.ExpectUntilAsync(refused);
        Assert.Equal(["192.0.2.7:5"], clients);
    }
}
