using MailProxy.Store.Access;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Quota;
using MailProxy.Store.Tests.Imap;
using MailProxy.Store.Tests.Lmtp;
using MailProxy.Store.Tests.Moves;
using MailProxy.Store.Tests.Serving;
using MailProxy.Store.Tests.Sieve;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Care;

public sealed class QuotaTests : LmtpServerFixture
{
    [Fact]
    public async Task A_full_user_is_refused_at_rcpt_and_the_others_get_the_message()
    {
        await using var store = await OpenAsync(options => (options.RepeatWindow, options.Quota) = (TimeSpan.Zero, new()
        {
            Messages = 1,
            WarnPercent = 0,
            Rules = [new() { For = "@Example.org", Octets = 10 }, new() { For = Bob }],
        }));
        await store.DeliverAsync("more than ten octets", Alice, Bob, "dave@example.net");
        await using var dialogue =
            await Dialogue.WithTlsAsync(Server(new AccessOptions { TrustedClients = { "proxy-1" } }, engine: store.Engine).ServeAsync, Certificates.Proxy);
        await dialogue.PlayAsync(Hello + """
            C: MAIL FROM:<sender@example.net>
            S: 250 *
            C: RCPT TO:<alice@example.org>
            S: 552 5.2.2 The mailbox is full.
            C: RCPT TO:<dave@example.net>
            S: 552 5.2.2 The mailbox is full.
            C: RCPT TO:<bob@example.org>
            S: 250 *
            C: RCPT TO:<carol@example.org>
            S: 250 *
            C: DATA
            S: 354 *
            C: Subject: the last one may be too large
            C: .
            S: 250 2.1.5 <bob@example.org> delivered
            S: 250 2.1.5 <carol@example.org> delivered
            """);
    }

    [Theory]
    [InlineData("redirect 'a@example.net';", "250")]
    [InlineData("if true { redirect 'a@example.net'; stop; }", "250")]
    [InlineData("vacation 'gone'; discard;", "250")]
    [InlineData("redirect :copy 'a@example.net';", "552")]
    [InlineData("redirect 'a@example.net'; if size :over 1 { keep; }", "552")]
    [InlineData("if size :over 1 { stop; } redirect 'a@example.net';", "552")]
    [InlineData("if size :over 1 { redirect 'a@example.net'; }", "552")]
    [InlineData("no script", "552")]
    public async Task A_full_user_whose_script_keeps_nothing_is_not_refused(string script, string code)
    {
        await using var store = await OpenAsync(
            options => (options.RepeatWindow, options.Quota, options.Sieve.RelayHost) = (TimeSpan.Zero, new() { Messages = 1, WarnPercent = 0 }, "localhost"));
        await store.DeliverAsync("one", Alice);
        await store.SetScriptAsync(script);
        await using var dialogue =
            await Dialogue.WithTlsAsync(Server(new AccessOptions { TrustedClients = { "proxy-1" } }, engine: store.Engine).ServeAsync, Certificates.Proxy);
        await dialogue.PlayAsync(Hello + $"C: MAIL FROM:<sender@example.net>\nS: 250 *\nC: RCPT TO:<alice@example.org>\nS: {code} *\n");
    }

    [Fact]
    public async Task Imap_shows_the_quota_warns_once_and_refuses_what_does_not_fit()
    {
        await using var server = await ImapTestServer.StartAsync(store: options => options.Quota = new() { Octets = 10_240, Messages = 50, WarnPercent = 50 });
        await using var client = await server.LogInAsync();
        var message = "Subject: x\r\n\r\n".PadRight(3_000, 'x');
        await client.AppendAsync(message, "INBOX (\\Deleted)");
        Assert.StartsWith("* QUOTAROOT \"Nowhere\" \"\"\r\n* QUOTA \"\" (STORAGE 3 10 MESSAGE 1 50)\r\n", await client.OkAsync("GETQUOTAROOT Nowhere"),
            StringComparison.Ordinal);
        Assert.Contains("(DELETED 1 DELETED-STORAGE 3)", await client.OkAsync("STATUS INBOX (DELETED DELETED-STORAGE)"), StringComparison.Ordinal);
        await client.AppendAsync(message, "Sent");
        await client.AppendAsync(message, "Sent");
        await client.OkAsync("SELECT INBOX");
        Assert.StartsWith("* SEARCH 2\r\n", await client.OkAsync("SEARCH SUBJECT \"50 % full\""), StringComparison.Ordinal);

        Assert.Contains("NO [OVERQUOTA]", await client.CommandAsync($"APPEND Sent {{3000+}}\r\n{message}"), StringComparison.Ordinal);
        Assert.Contains("NO [OVERQUOTA]", await client.CommandAsync("COPY 1 Trash"), StringComparison.Ordinal);
        await client.OkAsync("MOVE 1 Trash");
        await client.OkAsync("DELETE Trash");
        await client.AppendAsync(message, "Sent");
        Assert.Contains("MESSAGE 4 50", await client.OkAsync("GETQUOTA \"\""), StringComparison.Ordinal);
        Assert.Contains("NO [NOPERM]", await client.CommandAsync("SETQUOTA \"\" (STORAGE 999)"), StringComparison.Ordinal);
        Assert.Contains("NO [NONEXISTENT]", await client.CommandAsync("GETQUOTA other"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_usage_stays_exact_even_if_an_older_program_wrote_the_counters(int seed)
    {
        await using var store = await OpenAsync(options => options.Quota = new() { Octets = long.MaxValue });
        var random = new Random(seed);
        for (var round = 0; round < 3; round++)
        {
            await RandomMoveTests.ActAsync(store, random, 80);
            Assert.Equal(await CountAsync(store), (await store.Engine.ReadQuotaAsync(Alice, Stop))!.Used);
            var counters = store.Engine.Parts.Database.ReadAll(StoreTable.Counters, [], (key, value) => (Key: key.ToArray(), Old: value[..16].ToArray()));
            store.Engine.Parts.Committer.Commit(group => counters.ForEach(row => group.SetRow(StoreTable.Counters, row.Key, row.Old)));
            await store.ReopenAsync();
        }
    }

    private static async Task<Usage> CountAsync(Engine.TestStore store)
    {
        var usage = default(Usage);
        foreach (var info in (await (await store.Engine.OpenUserAsync(Alice, Stop)).ListAsync(Stop)).Where(info => info.CanSelect))
        {
            await using var mailbox = await store.MailboxAsync(Alice, info.Name);
            usage = usage.Plus(mailbox.Snapshot.Messages.Length, mailbox.Snapshot.Messages.Sum(message => message.Size));
        }

        return usage;
    }
}
