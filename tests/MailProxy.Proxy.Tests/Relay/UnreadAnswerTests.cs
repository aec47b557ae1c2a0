using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>A script sends the same alarm again and again, on real sockets, and does not end its session properly.</summary>
public sealed class UnreadAnswerTests
{
    private const string AlarmWithId = "Message-ID: <fixed@example.org>\r\nSubject: backup failed\r\n\r\nThe backup has failed.\r\n";

    public static TheoryData<RigTransport, MailProtocol, bool, bool> Ways { get; } = new()
    {
        { RigTransport.Portable, MailProtocol.Mx, true, false },
        { RigTransport.Portable, MailProtocol.Lmtp, false, true },
        { RigTransport.Portable, MailProtocol.Submission, true, true },
        { RigTransport.Linux, MailProtocol.Mx, false, true },
        { RigTransport.Linux, MailProtocol.Lmtp, true, false },
        { RigTransport.Linux, MailProtocol.Submission, true, false },
        { RigTransport.Epoll, MailProtocol.Submission, false, false },
    };

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_script_that_reads_the_250_loses_nothing_with_a_fixed_id(RigTransport on, MailProtocol protocol, bool isTls, bool isBdat) =>
        Assert.Equal((3, 0), await SendThriceAsync(on, new(protocol, isTls, isBdat), AlarmWithId, reads: true));

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_script_that_does_not_read_the_250_loses_nothing_with_a_fixed_id(RigTransport on, MailProtocol protocol, bool isTls, bool isBdat) =>
        Assert.Equal((3, 0), await SendThriceAsync(on, new(protocol, isTls, isBdat), AlarmWithId, reads: false));

    [Theory]
    [InlineData(RigTransport.Portable)]
    [InlineData(RigTransport.Linux)]
    [InlineData(RigTransport.Epoll)]
    public async Task A_script_that_exits_without_close_notify_has_read_its_250(RigTransport on)
    {
        var stop = TestContext.Current.CancellationToken;
        await using var rig = new ProxyRig(on);
        var store = await RecordingLmtpStore.StartAsync(rig, "store-1", "XORCPT EACH", "XREPEAT");
        var idle = await rig.ConnectAsync(MailProtocol.Lmtp, ListenerTlsMode.Implicit);
        await idle.BecomeEncryptedAsync(rig.ClientTls);
        using (var socket = new TcpClient())
        {
            await socket.ConnectAsync((IPEndPoint)rig.Server!.BoundEndPoint, stop);
            await using var tls = new SslStream(socket.GetStream(), false, (_, certificate, _, _) => certificate is not null);
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "localhost" }, stop);
            using var replies = new StreamReader(tls);
            var line = await replies.ReadLineAsync(stop);
            var commands = $"LHLO cron\r\nMAIL FROM:<>\r\nRCPT TO:<alice@example.org>\r\nBDAT {AlarmWithId.Length} LAST\r\n{AlarmWithId}";
            await tls.WriteAsync(Encoding.ASCII.GetBytes(commands), stop);
            while (line != "250 2.1.5 <alice@example.org> OK")
            {
                line = await replies.ReadLineAsync(stop);
                Assert.StartsWith("250", line, StringComparison.Ordinal);
            }
        }

        await UntilOnlyTheIdleSessionIsLeftAsync(rig);
        Assert.Single(store.Messages);
        Assert.Empty(store.Repeats);
    }

    private static async Task UntilOnlyTheIdleSessionIsLeftAsync(ProxyRig rig) => await Eventually.TrueAsync(
        () => rig.Server!.Count == 1, between: () => rig.Time.Advance(TimeSpan.FromMilliseconds(100)), everyMilliseconds: 10);

    private static async Task<(int Messages, int Announced)> SendThriceAsync(RigTransport on, Way way, string message, bool reads)
    {
        await using var rig = new ProxyRig(on);
        var store = await RecordingLmtpStore.StartAsync(rig, "store-1", "XORCPT EACH", "XREPEAT");
        var idle = await rig.ConnectAsync(way.Protocol);
        await idle.ExpectAsync("220 *");
        for (var i = 0; i < 3; i++)
        {
            var verdict = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
            store.Verdict = () => verdict.Task;
            await using (var client = new DialogueClient(await new PortableTransport().ConnectAsync(rig.Server!.BoundEndPoint, CancellationToken.None)))
            {
                await SendAsync(rig, client, way, message);
                if (reads)
                {
                    verdict.SetResult("250 2.0.0 stored");
                    await client.ExpectAsync("250 *");
                }
            }

            verdict.TrySetResult("250 2.0.0 stored");
            await UntilOnlyTheIdleSessionIsLeftAsync(rig);
        }

        return (store.Messages.Count, store.Repeats.Count);
    }

    private static async Task SendAsync(ProxyRig rig, DialogueClient client, Way way, string message)
    {
        var hello = way.Protocol == MailProtocol.Lmtp ? "LHLO cron.example.org" : "EHLO cron.example.org";
        await client.ExpectAsync("220 *");
        await AskAsync(client, hello, "250 *");
        if (way.IsTls)
        {
            await AskAsync(client, "STARTTLS", "220 *");
            await client.BecomeEncryptedAsync(rig.ClientTls);
            await AskAsync(client, hello, "250 *");
        }

        if (way.Protocol == MailProtocol.Submission)
        {
            await AskAsync(client, $"AUTH PLAIN {Convert.ToBase64String("\0alice@example.org\0secret"u8)}", "235 *");
        }

        await AskAsync(client, "MAIL FROM:<alice@example.org>", "250 *");
        await AskAsync(client, "RCPT TO:<alice@example.org>", "250 *");
        if (way.IsBdat)
        {
            await client.SendAsync($"BDAT {message.Length} LAST\r\n{message}");
            return;
        }

        await AskAsync(client, "DATA", "354 *");
        await client.SendAsync(message + ".\r\n");
    }

    private static async Task AskAsync(DialogueClient client, string command, string reply)
    {
        await client.SendLineAsync(command);
        await client.ExpectUntilAsync(reply);
    }

    private sealed record Way(MailProtocol Protocol, bool IsTls, bool IsBdat);
}
