using MailProxy.MoveApi;
using MailProxy.Store.Access;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Tests.Lmtp;
using MailProxy.Store.Tests.Serving;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Sieve;

public sealed class SieveDeliveryTests : LmtpServerFixture
{
    [Theory]
    [InlineData(EngineKind.Heap)]
    [InlineData(EngineKind.Hashed)]
    [InlineData(EngineKind.Maildir)]
    [InlineData(EngineKind.Database, Traits = [Tier.Name, Tier.Servers])]
    public async Task Lmtp_runs_the_script_of_each_recipient_after_a_restart(EngineKind engine)
    {
        await using var store = await OpenAsync(options => (options.Engine, options.RepeatWindow) = (engine, TimeSpan.Zero));
        await store.SetScriptAsync("if envelope 'from' 'sender@example.net' { fileinto :create :flags '\\\\seen word' 'Lists/A'; fileinto 'Junk'; }");
        await store.ReopenAsync();
        await using var dialogue =
            await Dialogue.WithTlsAsync(Server(new AccessOptions { TrustedClients = { "proxy-1" } }, engine: store.Engine).ServeAsync, Certificates.Proxy);
        await dialogue.PlayAsync(Hello + ToAlice + "C: RCPT TO:<bob@example.org>\nS: 250 *\nC: DATA\nS: 354 *\nC: Subject: a\nC: .\nS: 250 *\nS: 250 *\n");
        await store.ReopenAsync();

        Assert.Equal(("Junk, Lists/A Seen word", "INBOX"), (await store.PlacesAsync(), await store.PlacesAsync(Bob)));
    }

    [Theory]
    [InlineData("+", " ORCPT=rfc822;alice+2Bshop@example.org", "alice shop example.org")]
    [InlineData("+", " orcpt=RFC822;Sales@example.net", "Sales none example.net")]
    [InlineData("+", " ORCPT=rfc822;j+C3+B6rg+2Ba+2Bb@example.org", "jörg a+b example.org")]
    [InlineData("+-", " ORCPT=rfc822;alice-shop@example.org", "alice shop example.org")]
    [InlineData("", " ORCPT=rfc822;alice+2Bshop@example.org", "alice+shop none example.org")]
    [InlineData("+", " ORCPT=rfc822;a+0D+0Ab@example.org", "alice none example.org")]
    [InlineData("+", " ORCPT=x400;a", "alice none example.org")]
    [InlineData("+", " ORCPT=rfc822;postmaster", "alice none example.org")]
    [InlineData("+", "", "alice none example.org")]
    public async Task A_script_sees_the_address_that_the_sender_used(string delimiters, string parameter, string seen)
    {
        await using var store = await OpenAsync(options => (options.RepeatWindow, options.Sieve.RecipientDelimiter) = (TimeSpan.Zero, delimiters));
        await store.SetScriptAsync(
            "set 'detail' 'none'; if envelope :matches :detail 'to' '*' { set 'detail' '${1}'; } if envelope :matches :user 'to' '*' { set 'user' '${1}'; }"
            + "if envelope :matches :domain 'to' '*' { fileinto :create '${user} ${detail} ${1}'; }");
        await using var dialogue =
            await Dialogue.WithTlsAsync(Server(new AccessOptions { TrustedClients = { "proxy-1" } }, engine: store.Engine).ServeAsync, Certificates.Proxy);
        await dialogue.PlayAsync(Hello + $"""
            C: MAIL FROM:<sender@example.net>
            S: 250 *
            C: RCPT TO:<bob@example.org> ORCPT=rfc822;bob+2Bprivate@example.org
            S: 250 *
            C: RCPT TO:<alice@example.org>{parameter}
            S: 250 *
            C: DATA
            S: 354 *
            C: Subject: a
            C: .
            S: 250 *
            S: 250 *
            """);

        Assert.Equal(seen, await store.PlacesAsync());
    }

    [Theory]
    [InlineData("discard;", "")]
    [InlineData("fileinto :flags '\\\\Deleted' 'Missing'; fileinto :create 'a//b';", "INBOX")]
    [InlineData("keep :flags 'a'; fileinto 'Missing'; fileinto :flags 'b \\\\Recent (c' 'inbox';", "INBOX b")]
    [InlineData("fileinto :create 'A'; fileinto :create 'B';", "A, INBOX")]
    [InlineData("fileinto 'Junk'; vacation 'a'; vacation 'b';", "INBOX")]
    [InlineData("this is no script", "INBOX")]
    [InlineData("redirect 'bob@example.net'; vacation 'There is no relay.';", "INBOX")]
    public async Task Only_discard_loses_a_message_and_the_archive_has_it_once(string script, string places)
    {
        await using var store =
            await OpenAsync(options => (options.Engine, options.MaxMailboxes, options.Archive.Target) = (EngineKind.Hashed, 7, ArchiveTarget.Store));
        await store.SetScriptAsync(script);
        await store.FilterAsync();

        Assert.Equal((places, 2), (await store.PlacesAsync(), store.Rows(StoreTable.Archive)));
    }

    [Fact]
    public async Task A_name_in_modified_utf7_finds_its_mailbox_unless_one_has_that_very_name()
    {
        await using var store = await OpenAsync();
        var mail = await store.Engine.OpenUserAsync(Alice, Stop);
        foreach (var name in (string[])["Család", "A&B", "A&-B"])
        {
            await mail.CreateAsync(name, SpecialUse.None, Stop);
        }

        await store.SetScriptAsync("fileinto 'Csal&AOE-d'; fileinto 'A&-B';");
        await store.FilterAsync();

        Assert.Equal("A&-B, Család", await store.PlacesAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData("no header\r\n\r\n\0")]
    [InlineData("From: <<(\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: message/rfc822\r\n\r\n")]
    public async Task A_broken_message_is_kept(string content)
    {
        await Store.SetScriptAsync("if anyof (address 'from' 'a', body :content '' 'a', date 'from' 'year' '1') { discard; }");
        await Store.FilterAsync(content);

        Assert.Equal("INBOX", await Store.PlacesAsync());
    }

    [Theory]
    [InlineData("redirect 'bob@example.net';", "bob@example.net", "")]
    [InlineData("if envelope 'to' 'all@example.org' { redirect 'bob@example.net'; }", "bob@example.net", "INBOX")]
    [InlineData("if envelope 'to' 'all@example.org' { vacation 'a'; } else { vacation 'b'; }", "joe@example.net", "INBOX")]
    [InlineData("if envelope 'to' 'sales@example.org' { vacation 'a'; }", "joe@example.net", "INBOX")]
    public async Task A_message_to_several_addresses_is_redirected_or_answered_once(string script, string sentTo, string places)
    {
        await using var relay = new MockRelay();
        await using var store = await OpenAsync(options => options.Sieve = relay.Options);
        await store.SetScriptAsync(script);
        await using var draft = await store.DraftAsync(Scripts.Personal);
        Dictionary<string, List<string>> addresses = new() { [Alice] = ["all@example.org", "", "sales@example.org"] };
        await store.Engine.FilterAndDeliverAsync(draft, new("joe@example.net", addresses), [Alice], null, Stop);

        Assert.Contains($"RCPT TO:<{sentTo}>", Assert.Single(relay.Taken), StringComparison.Ordinal);
        Assert.Equal(places, await store.PlacesAsync());
    }

    [Fact]
    public async Task A_redirect_is_sent_once_and_kept_if_it_comes_back()
    {
        await using var relay = new MockRelay();
        await using var store = await OpenAsync(options => options.Sieve = relay.Options);
        await store.SetScriptAsync("redirect 'bob@example.net';");
        var content = "Return-Path: <joe@example.net>\r\n" + Scripts.Personal;
        await store.FilterAsync(content, id: new(new byte[32], "first"));
        await store.AwaitRepeatAsync("first", Alice);
        await store.FilterAsync(content, id: new(new byte[32], "second"));
        Assert.Equal("", await store.PlacesAsync());

        await store.FilterAsync($"X-Sieve-Redirected-From: {Alice}\r\n{Scripts.Personal}");

        Assert.Equal(
            $"MAIL FROM:<joe@example.net>\nRCPT TO:<bob@example.net>\nDATA\nX-Sieve-Redirected-From: {Alice}\nTo: {Alice}\nSubject: hello\n\n..dot",
            Assert.Single(relay.Taken));
        Assert.Equal("INBOX", await store.PlacesAsync());
    }

    [Theory]
    [InlineData("451 Later")]
    [InlineData("nonsense")]
    [InlineData(null)]
    public async Task A_redirect_that_the_relay_does_not_take_is_kept(string? verdict)
    {
        var time = new FakeTimeProvider();
        await using var relay = new MockRelay();
        await using var store = await OpenAsync(options => options.Sieve = relay.Options, time);
        relay.Verdict = () =>
        {
            time.Advance(verdict is null ? relay.Options.RelayTimeout : TimeSpan.Zero);
            return verdict;
        };
        await store.SetScriptAsync("redirect 'bob@example.net';");
        var content = Scripts.Personal + string.Concat(Enumerable.Repeat("a line of a large message\r\n", 20_000));
        await store.FilterAsync(content);

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal(content, await ContentAsync(inbox, 1));
    }

    [Fact]
    public async Task A_sender_gets_one_vacation_reply_in_the_period_even_after_a_restart()
    {
        var time = new FakeTimeProvider();
        await using var relay = new MockRelay { Verdict = () => "451 Later" };
        await using var store = await OpenAsync(options => options.Sieve = relay.Options, time);
        await store.SetScriptAsync("vacation :days 2 'I am away.';");
        await store.FilterAsync();
        relay.Verdict = () => "250 OK";
        await Task.WhenAll(store.FilterAsync(), store.FilterAsync(), store.FilterAsync(sender: ""));
        await store.ReopenAsync();
        time.Advance(TimeSpan.FromHours(47));
        await store.FilterAsync(sender: "JOE@example.net");
        Assert.StartsWith("MAIL FROM:<>\nRCPT TO:<joe@example.net>\n", Assert.Single(relay.Taken), StringComparison.Ordinal);

        await store.FilterAsync(sender: "other@example.net");
        time.Advance(TimeSpan.FromHours(1));
        await store.FilterAsync();

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal((3, 7), (relay.Taken.Count, Uids(inbox).Count));
    }
}
