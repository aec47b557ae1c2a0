using MailProxy.Proxy.Submission;
using MailProxy.Proxy.Tests.Relay;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Submission;

/// <summary>What counts towards a user's rate limits. Alice's mailbox is at store-1, and Bob's at store-2.</summary>
public sealed class AllowanceTests : IAsyncDisposable
{
    private const string Limited = "450 4.7.1 ";

    private readonly ProxyRig _rig = new(RigTransport.Memory) { Submission = { Mode = SubmissionMode.Relay } };

    public ValueTask DisposeAsync() => _rig.DisposeAsync();

    [Theory]
    [InlineData("451 4.3.0 Later", "451 ", false)]
    [InlineData("554 5.6.0 No", "554 ", false)]
    [InlineData("250 2.0.0 Stored", "250 ", true)]
    [InlineData("no reply of LMTP", "451 ", true)]
    public async Task A_message_and_its_recipient_count_only_if_the_store_may_have_it(string verdict, string heard, bool counts)
    {
        (_rig.Submission.MessagesPerHour, _rig.Submission.RecipientsPerHour) = (1, 1);
        var store = await RecordingLmtpStore.StartAsync(_rig, "store-1");
        store.Verdict = () => Task.FromResult(verdict);
        var client = await LogInAsync();
        Assert.StartsWith(heard, await SendAsync(client, "alice"), StringComparison.Ordinal);

        store.Verdict = () => Task.FromResult("250 2.0.0 Stored");

        Assert.StartsWith(counts ? Limited : "250 ", await SendAsync(client, "alice"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_recipients_and_abandoned_transactions_do_not_count()
    {
        (_rig.Submission.MessagesPerHour, _rig.Submission.RecipientsPerHour) = (1, 1);
        await RecordingLmtpStore.StartAsync(_rig, "store-1");
        var client = await LogInAsync();
        await client.SendLineAsync("MAIL FROM:<alice@example.org>");
        await client.ExpectAsync("250 *");
        foreach (var (name, reply) in new[] { ("nobody", "550 5.1.1 *"), ("bob", "451 *"), ("alice", "250 *") })
        {
            await client.SendLineAsync($"RCPT TO:<{name}@example.org>");
            await client.ExpectAsync(reply);
        }

        await client.SendLineAsync("RSET");
        await client.ExpectAsync("250 *");

        Assert.StartsWith("250 ", await SendAsync(client, "alice"), StringComparison.Ordinal);
        Assert.StartsWith(Limited, await SendAsync(client, "alice"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Of_a_deferred_message_the_recipients_count_who_have_it()
    {
        _rig.Submission.RecipientsPerHour = 2;
        await RecordingLmtpStore.StartAsync(_rig, "store-1");
        var bobs = await RecordingLmtpStore.StartAsync(_rig, "store-2");
        bobs.Verdict = () => Task.FromResult("451 4.3.0 Later");
        var client = await LogInAsync();

        Assert.StartsWith("451 ", await SendAsync(client, "alice", "bob"), StringComparison.Ordinal);

        Assert.StartsWith("250 ", await SendAsync(client, "postmaster"), StringComparison.Ordinal);
        Assert.StartsWith(Limited, await SendAsync(client, "postmaster"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_login_counts_while_it_is_under_way_and_afterwards_only_if_it_has_succeeded()
    {
        _rig.Limits.LoginsPerHour = 1;
        var store = await _rig.StoreAsync("store-1", 143);
        var first = await BeginImapLoginAsync();
        var proxy = await store.AcceptOneAsync();
        await (await BeginImapLoginAsync()).ExpectAsync("a NO [LIMIT] Too many logins*");

        await proxy.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
        var tag = (await proxy.ReadLineAsync())!.Split(' ')[0];
        await proxy.SendLineAsync($"{tag} NO [UNAVAILABLE] Temporary authentication failure.");
        await first.ExpectAsync("a NO [UNAVAILABLE] *");

        var second = await BeginImapLoginAsync();
        await store.AcceptImapLoginAsync();
        await second.ExpectAsync("a OK *");
        await (await BeginImapLoginAsync()).ExpectAsync("a NO [LIMIT] Too many logins*");
    }

    [Fact]
    public async Task A_login_that_exceeds_the_limit_of_sessions_does_not_count()
    {
        (_rig.Limits.LoginsPerHour, _rig.Limits.SessionsPerUser) = (2, 1);
        var first = await LogInAsync();
        await (await BeginImapLoginAsync()).ExpectAsync("a NO [LIMIT] Too many sessions*");
        first.Connection.Abort();
        await Eventually.TrueAsync(() => _rig.Node.CountedUsers == 0);

        await LogInAsync();

        await (await BeginImapLoginAsync()).ExpectAsync("a NO [LIMIT] Too many logins*");
    }

    // Returns the first refusal, or the answer to the message.
    private static async Task<string> SendAsync(DialogueClient client, params string[] names)
    {
        string[] commands =
            ["MAIL FROM:<alice@example.org>", .. names.Select(name => $"RCPT TO:<{name}@example.org>"), "DATA", "Subject: a\r\n\r\ntext\r\n."];
        var reply = "";
        foreach (var command in commands)
        {
            await client.SendLineAsync(command);
            reply = (await client.ReadLineAsync())!;
            if (reply[0] is '4' or '5')
            {
                break;
            }
        }

        return reply;
    }

    private async Task<DialogueClient> BeginImapLoginAsync()
    {
        var client = await _rig.ConnectAsync(MailProtocol.Imap);
        await client.ExpectAsync("* OK *");
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        return client;
    }

    private async Task<DialogueClient> LogInAsync()
    {
        var client = await _rig.ConnectAsync(MailProtocol.Submission);
        await client.SendAsync($"EHLO laptop\r\nAUTH PLAIN {Convert.ToBase64String("\0alice@example.org\0secret"u8)}\r\n");
        await client.ExpectUntilAsync("235 *");
        return client;
    }
}
