using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Lmtp;
using MailProxy.Store.Pop3;
using MailProxy.Store.Tests.Engine;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Store.Tests.Serving;

/// <summary>
/// Tests timeouts with a fake clock. The server starts its next timer before it sends a reply, so the timer is running when the reply arrives.
/// </summary>
public sealed class DeadlineTests : IAsyncLifetime
{
    private const string LogIn = "S: +OK *\nC: AUTH EXTERNAL YWxpY2VAZXhhbXBsZS5vcmc=\nS: +OK *\n";
    private const string Mail = "S: 220 *\nC: LHLO x\nC: MAIL FROM:<>\nC: RCPT TO:<alice@example.org>\n";

    // The timeouts for sending replies. The clock must not be advanced past them while a reply is being sent.
    private static readonly TimeSpan Pop3Write = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan LmtpWrite = new LmtpServerOptions { HostName = "" }.WriteLimit;

    private readonly WatchedTime _time = new();
    private readonly StoreAccess _access = new(new AccessOptions { TrustedClients = { "proxy-1" } });
    private TestStore _store = null!;

    public async ValueTask InitializeAsync() => _store = await TestStore.OpenAsync();

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task A_pop3_session_without_login_ends_with_an_error()
    {
        await using var dialogue = await Dialogue.WithTlsAsync(ServePop3Async, Certificates.Proxy);
        await dialogue.PlayAsync("S: +OK *");
        _time.Advance(TimeSpan.FromSeconds(59));
        await dialogue.PlayAsync("C: AUTH\nS: +OK\nS: EXTERNAL\nS: .");
        _time.Advance(TimeSpan.FromSeconds(1));
        await dialogue.PlayAsync("S: -ERR [SYS/TEMP] The login took too long*\nEND");
    }

    [Fact]
    public async Task An_idle_pop3_session_ends_silently_and_deletes_nothing()
    {
        await _store.DeliverAsync("x\r\n", TestStore.Alice);
        await using var dialogue = await Dialogue.WithTlsAsync(ServePop3Async, Certificates.Proxy);
        await dialogue.PlayAsync(LogIn + "C: DELE 1\nS: +OK *");
        await _time.AdvanceBehindAsync(Pop3Write, TimeSpan.FromMinutes(10) - TimeSpan.FromSeconds(1));
        await dialogue.PlayAsync("C: NOOP\nS: +OK");
        await _time.AdvanceBehindAsync(Pop3Write, TimeSpan.FromMinutes(10));
        await dialogue.PlayAsync("END");
        await using var inbox = await _store.MailboxAsync(TestStore.Alice);
        Assert.Single(inbox.Snapshot.Messages);
    }

    [Fact]
    public async Task A_pop3_client_that_does_not_read_is_disconnected_and_its_maildrop_unlocked()
    {
        await _store.DeliverAsync(string.Concat(Enumerable.Repeat("a line of forty octets, more or less....\r\n", 50_000)), TestStore.Alice);
        await using (var slow = await Dialogue.WithTlsAsync(ServePop3Async, Certificates.Proxy))
        {
            await slow.PlayAsync(LogIn + "C: RETR 1\nS: +OK *");

            // The server writes until the buffers are full. The clock may advance between two writes, when no timeout is running, so advance it repeatedly.
            while (!slow.Served.IsCompleted)
            {
                _time.Advance(TimeSpan.FromMinutes(3));
                await Task.Yield();
            }
        }

        await using var next = await Dialogue.WithTlsAsync(ServePop3Async, Certificates.Proxy);
        await next.PlayAsync(LogIn);
    }

    [Fact]
    public async Task An_idle_lmtp_session_ends_with_an_error()
    {
        await using var dialogue = await Dialogue.WithTlsAsync(ServeLmtpAsync, Certificates.Proxy);
        await dialogue.PlayAsync("S: 220 *");
        await _time.AdvanceBehindAsync(LmtpWrite, TimeSpan.FromMinutes(10));
        await dialogue.PlayAsync("S: 421 4.4.2 *\nEND");
    }

    [Fact]
    public async Task An_lmtp_session_that_idles_in_a_message_leaves_nothing_behind()
    {
        await using var dialogue = await Dialogue.WithTlsAsync(ServeLmtpAsync, Certificates.Proxy);
        await dialogue.PlayAsync(Mail + "C: DATA\n");
        while (await dialogue.ReadLineAsync() is { } line && !line.StartsWith("354", StringComparison.Ordinal))
        {
        }

        _time.Advance(TimeSpan.FromMinutes(10));
        await dialogue.PlayAsync("END");
        Assert.Empty(_store.DraftFiles());
        await using var inbox = await _store.MailboxAsync(TestStore.Alice);
        Assert.Empty(inbox.Snapshot.Messages);
    }

    private Task ServePop3Async(ConnectionContext connection, CancellationToken stop) => Pop3.ServeAsync(connection, stop);

    private Pop3Server Pop3 =>
        field ??= new(_store.Engine, _access, new Pop3ServerOptions { HostName = "store.test", WriteLimit = Pop3Write }, NullLogger.Instance, _time);

    private Task ServeLmtpAsync(ConnectionContext connection, CancellationToken stop) =>
        new LmtpServer(_store.Engine, _access, new LmtpServerOptions { HostName = "store.test" }, NullLogger.Instance, _time).ServeAsync(connection, stop);
}
