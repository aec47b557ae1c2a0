using MailProxy.Proxy.Tests.Milter;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Proxy.Tests.Relay.SlowSenders;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>A sender who does not send holds no store, relay, milter or user, and its mail still arrives once.</summary>
public abstract class SlowSenderSuite(RigTransport on)
{
    public static MatrixTheoryData<MailProtocol, bool, bool> Ways { get; } =
        new([MailProtocol.Mx, MailProtocol.Lmtp, MailProtocol.Submission], [false, true], [false, true]);

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_message_that_stalls_anywhere_arrives_once_and_unchanged(MailProtocol protocol, bool sendsChunks, bool takesChunks)
    {
        await using var rig = new ProxyRig(on);
        var store = await WatchedStore.StartAsync(rig, "store-1");
        store.HasChunking = takesChunks;
        var message = Message(2_000);
        var octets = sendsChunks ? $"BDAT {message.Length} LAST\r\n{message}" : $"DATA\r\n{Dotted(message)}.\r\n";
        foreach (var stall in new[] { 0, 3, 500, 60_000, octets.Length - 1 })
        {
            var client = await rig.BeginAsync(protocol, Alice);
            await client.SendAsync(octets[..stall]);
            await rig.PauseAsync(store);
            await client.SendAsync(octets[stall..]);
            await client.ExpectUntilAsync("250 *");
            var content = Assert.Single(store.Copies).Content;
            Assert.Equal(0, content.LastIndexOf("Received:", StringComparison.Ordinal));
            Assert.Equal(message.Split("\r\n\r\n")[1], content.Split("\r\n\r\n")[1]);
            store.Copies.Clear();
        }
    }

    [Theory]
    [InlineData("", "N")]
    [InlineData("", "RCPT TO:<nobody@example.org>\r\n")]
    [InlineData("DATA\r\n", "x")]
    [InlineData("BDAT 9999\r\n", "x")]
    [InlineData("", "BDAT 1\r\nx")]
    public async Task Many_short_waits_add_up(string start, string drop)
    {
        await using var rig = new ProxyRig(on);
        var store = await WatchedStore.StartAsync(rig, "store-1");
        var client = await rig.BeginAsync(MailProtocol.Mx, Alice);
        await client.SendAsync(start);
        await Eventually.TrueAsync(
            async () =>
            {
                rig.Time.Advance(TimeSpan.FromMilliseconds(100));
                await client.SendAsync(drop);
                return store.Open == 0;
            },
            everyMilliseconds: 10);
        Assert.Equal(1, rig.Server!.Count);
    }

    [Fact]
    public async Task A_store_that_has_stalled_before_a_pause_gets_the_message_once_on_a_new_connection()
    {
        await using var rig = new ProxyRig(on);
        await using var store = new CountingStore(await rig.StoreAsync("store-1", 24));
        store.Break(StoreStep.MidData, StoreTrouble.Stalls);
        var client = await rig.BeginAsync(MailProtocol.Mx, Alice);
        await client.SayAsync("DATA", "354 *");
        await client.SendAsync("Subject: x\r\n\r\n" + RelayScripts.APiece);
        await Eventually.TrueAsync(() => store.ReachedAsync.IsCompleted);
        await rig.PauseUntilAsync(() => !rig.Node.Claims.IsActive(Alice));
        await client.SayAsync("the end\r\n.");
        Assert.Equal(1, store.CopiesOf(Alice, "the end"));
    }

    [Fact]
    public async Task Only_a_few_senders_are_waited_for()
    {
        await using var rig = new ProxyRig(on);

        // The small steps below cannot add up to this, however late the store sees the other transactions end.
        rig.Relay.SenderPatience = TimeSpan.FromSeconds(40);
        var store = await WatchedStore.StartAsync(rig, "store-1");
        for (var i = 0; i < 20; i++)
        {
            await rig.BeginAsync(MailProtocol.Mx, Alice);
        }

        await Eventually.TrueAsync(() => store.Open == 8, between: () => rig.Time.Advance(TimeSpan.FromMilliseconds(5)), everyMilliseconds: 20);
        rig.Time.Advance(rig.Relay.SenderPatience);
        await rig.PauseAsync(store);
    }

    [Fact]
    public async Task A_refused_recipient_and_a_chunk_that_never_comes_hold_nothing()
    {
        await using var rig = new ProxyRig(on);
        var store = await WatchedStore.StartAsync(rig, "store-1");
        store.Refusal = ("RCPT", "550 5.2.1 Disabled");
        var client = await rig.BeginAsync(MailProtocol.Mx);
        await client.SayAsync($"RCPT TO:<{Alice}>\r\nBDAT 3", "550 5.2.1 *");
        await rig.PauseAsync(store);
        await client.SayAsync("x", "503 *");
    }

    [Fact]
    public async Task Recipients_between_pauses_are_judged_and_get_one_copy_although_they_are_too_many_for_a_relay()
    {
        await using var rig = new ProxyRig(on);
        var (store, relay) = (await WatchedStore.StartAsync(rig, "store-1"), await WatchedStore.StartAsync(rig, "relay"));
        (rig.Relay.Smarthost, rig.Relay.SmarthostTls, relay.MostRecipients) = (rig.HostAndPortOf("relay", 24), StoreTlsMode.None, 2);
        var client = await rig.BeginAsync(MailProtocol.Submission);
        string[] friends = ["a@example.net", "b@example.net", "c@example.net"];
        foreach (var recipient in friends.Append(Alice).Append(Alice))
        {
            await client.SayAsync($"RCPT TO:<{recipient}>");
            await rig.PauseAsync(store, relay);
        }

        store.Refusal = ("RCPT", "550 5.2.1 Disabled");
        await client.SayAsync("RCPT TO:<postmaster@example.org>", "550 5.2.1 *");
        store.Refusal = default;
        await client.FinishAsync();
        Assert.Equal(friends, relay.Copies.Select(copy => copy.Mailbox).Order());
        Assert.Equal(Alice, Assert.Single(store.Copies).Mailbox);
    }

    [Theory]
    [InlineData("RCPT", "550 5.1.1 Unknown")]
    [InlineData("RCPT", "552 5.2.2 Full")]
    [InlineData("RCPT", "550 5.2.900 <bob@elsewhere:24> Moved")]
    [InlineData("RCPT", "451 4.3.0 Later")]
    [InlineData("RCPT", "nonsense")]
    [InlineData("MAIL", "550 5.7.1 No")]
    [InlineData("MAIL", "421 4.3.2 Stopping")]
    public async Task Another_answer_of_a_store_only_puts_mail_off(string verb, string reply)
    {
        await using var rig = new ProxyRig(on);
        var (one, two) = (await WatchedStore.StartAsync(rig, "store-1"), await WatchedStore.StartAsync(rig, "store-2"));
        var smtp = await rig.BeginAsync(MailProtocol.Mx, Alice, Bob);
        var lmtp = await rig.BeginAsync(MailProtocol.Lmtp, Alice, Bob);
        var alone = await rig.BeginAsync(MailProtocol.Lmtp, Bob);
        await rig.PauseAsync(one, two);
        two.Refusal = (verb, reply);
        await smtp.FinishAsync("45*");
        await alone.FinishAsync("45*", lines: 500);
        Assert.Empty(one.Copies);
        await lmtp.FinishAsync();
        await lmtp.ExpectAsync("45*");
        Assert.Single(one.Copies);
        Assert.Empty(two.Copies);
    }

    [Fact]
    public async Task An_alias_that_is_put_off_after_a_pause_gives_each_member_one_copy()
    {
        await using var rig = new ProxyRig(on);
        var (one, two) = (await WatchedStore.StartAsync(rig, "store-1"), await WatchedStore.StartAsync(rig, "store-2"));
        var client = await rig.BeginAsync(MailProtocol.Lmtp, "team@example.org");
        await rig.PauseAsync(one, two);
        two.Refusal = ("RCPT", "550 5.1.1 Unknown");
        await client.FinishAsync("451 *");
        two.Refusal = default;
        await client.NameAsync("team@example.org");
        await rig.PauseAsync(one, two);
        await client.FinishAsync();
        Assert.Equal((1, 1), (one.Copies.Count, two.Copies.Count));
    }

    [Theory]
    [InlineData(MailProtocol.Mx, false)]
    [InlineData(MailProtocol.Mx, true)]
    [InlineData(MailProtocol.Submission, false)]
    public async Task A_repeat_that_breaks_at_the_store_that_has_it_reaches_no_other_store_in_part(MailProtocol protocol, bool pauses)
    {
        await using var rig = new ProxyRig(on);
        var (one, two) = (await WatchedStore.StartAsync(rig, "store-1"), await WatchedStore.StartAsync(rig, "store-2"));
        two.Verdict = "451 4.3.0 Later";
        var client = await rig.BeginAsync(protocol, Alice, Bob);
        await client.FinishAsync("451 *", lines: 2_000);

        (one.Refusal, two.Verdict) = (("DATA", "421 4.3.2 Stopping"), null);
        await client.NameAsync(Alice, Bob);
        if (pauses)
        {
            await rig.PauseAsync(one, two);
        }

        await client.FinishAsync("451 *", lines: 2_000);
        Assert.Empty(two.Copies);

        one.Refusal = default;
        await client.NameAsync(Alice, Bob);
        await client.FinishAsync(lines: 2_000);
        Assert.Single(one.Copies);
        Assert.Equal(Message(2_000).Split("\r\n\r\n")[1], Assert.Single(two.Copies).Content.Split("\r\n\r\n")[1]);
    }

    [Theory]
    [InlineData(MailProtocol.Mx, 1, 1)]
    [InlineData(MailProtocol.Mx, 14, 1)]
    [InlineData(MailProtocol.Submission, 15, 1)]
    [InlineData(MailProtocol.Mx, 14, 2)]
    public async Task A_repeat_in_chunks_is_recognised_but_not_a_message_with_other_dots(MailProtocol protocol, int cut, int copies)
    {
        await using var rig = new ProxyRig(on);
        var (one, two) = (await WatchedStore.StartAsync(rig, "store-1"), await WatchedStore.StartAsync(rig, "store-2"));
        two.Verdict = "452 4.2.2 Full";
        var client = await rig.BeginAsync(protocol, Alice, Bob);
        await client.FinishAsync("451 *", lines: 3);

        two.Verdict = null;
        var message = copies == 1 ? Message(3) : Dotted(Message(3)) + ".\r\n";
        await client.NameAsync(Alice, Bob);
        await client.SendAsync($"BDAT {cut}\r\n{message[..cut]}BDAT {message.Length - cut} LAST\r\n{message[cut..]}");
        await client.ExpectAsync("250 *");
        await client.ExpectAsync("250 *");
        Assert.Equal((copies, 1), (one.Copies.Count, two.Copies.Count));
    }

    [Theory]
    [InlineData("held")]
    [InlineData("moving")]
    [InlineData("moved")]
    public async Task A_user_who_is_held_or_moved_during_a_pause_gets_the_repeat(string state)
    {
        await using var rig = new ProxyRig(on);
        var (one, two) = (await WatchedStore.StartAsync(rig, "store-1"), await WatchedStore.StartAsync(rig, "store-2"));
        var client = await rig.BeginAsync(MailProtocol.Mx, Alice);
        await client.SayAsync("DATA", "354 *");
        await rig.PauseAsync(one);
        rig.Router.Hold(Alice, state == "held");
        if (state == "moving")
        {
            rig.Router.HoldForMove(Alice, "move-1");
        }

        rig.Router.Pin(Alice, state == "moved" ? "store-2" : "store-1");
        await client.SayAsync(Dotted(Message(1)) + ".", "450 *");
        rig.Router.Hold(Alice, false);
        rig.Router.Pin(Alice, "store-2");
        await client.NameAsync(Alice);
        await client.FinishAsync();
        Assert.Equal((0, 1), (one.Copies.Count, two.Copies.Count));
    }

    [Theory]
    [InlineData(100_000, 0, "")]
    [InlineData(0, 100_000, "")]
    [InlineData(0, 0, "/no/such/folder")]
    public async Task Without_room_only_large_slow_mail_is_put_off(long inAll, long perAddress, string folder)
    {
        await using var rig = new ProxyRig(on);
        (rig.Milter.SpoolSize, rig.Milter.SpoolSizePerAddress, rig.Milter.SpoolPath) = (inAll, perAddress, folder);
        var store = await WatchedStore.StartAsync(rig, "store-1");
        var client = await rig.BeginAsync(MailProtocol.Mx, Alice);
        await client.FinishAsync(lines: 3_000);
        foreach (var (lines, reply) in new[] { (3_000, "452 4.3.1 *"), (1_200, "250 *"), (1_200, "250 *") })
        {
            await client.NameAsync(Alice);
            await rig.PauseAsync(store);
            await client.FinishAsync(reply, lines);
        }

        Assert.Equal(3, store.Copies.Count);
    }

    // A milter may limit the number of recipients, or remember a spam trap until the end of the message.
    [Fact]
    public async Task After_a_pause_a_milter_knows_the_earlier_recipients_and_those_that_it_refused()
    {
        await using var milter = new ScriptedMilter();
        await using var rig = new ProxyRig(on);
        rig.Milter.Servers.Add(new() { Name = "m", Address = milter.Address });
        var (one, two) = (await WatchedStore.StartAsync(rig, "store-1"), await WatchedStore.StartAsync(rig, "store-2"));
        milter.RefusedRecipient = Bob;
        var client = await rig.BeginAsync(MailProtocol.Mx, Alice);
        await client.SayAsync($"RCPT TO:<{Bob}>", "550 *");
        await RecipientsUntilPauseAsync();
        await client.SayAsync("RCPT TO:<postmaster@example.org>");
        Assert.Equal(3, await RecipientsUntilPauseAsync());

        await client.FinishAsync();
        Assert.Equal(3, (await milter.SeeUntilAsync('E')).Count(packet => packet[0] == 'R'));
        Assert.Equal((2, 0), (one.Copies.Count, two.Copies.Count));

        async Task<int> RecipientsUntilPauseAsync()
        {
            var quit = milter.SeeUntilAsync('Q');
            await rig.PauseUntilAsync(() => quit.IsCompletedSuccessfully);
            return (await quit).Count(packet => packet[0] == 'R');
        }
    }

    [Theory]
    [InlineData('E', "c", "250 *")]
    [InlineData('E', "r", "550 *")]
    [InlineData('R', "r", "451 4.7.1 *")]
    [InlineData('M', "d", "451 4.7.1 *")]
    [InlineData('C', "?", "451 4.7.1 *")]
    public async Task A_milter_is_left_during_pauses_and_then_hears_everything(char step, string answer, string reply)
    {
        await using var milter = new ScriptedMilter();
        await using var rig = new ProxyRig(on);
        rig.Milter.Servers.Add(new() { Name = "m", Address = milter.Address });
        var store = await WatchedStore.StartAsync(rig, "store-1");
        var client = await rig.BeginAsync(MailProtocol.Mx);
        await LeftAsync();
        foreach (var recipient in new[] { Alice, "postmaster@example.org" })
        {
            await client.SayAsync($"RCPT TO:<{recipient}>");
            await LeftAsync();
        }

        milter.Answers[step] = [answer];
        await client.FinishAsync(reply);
        Assert.StartsWith(string.Concat((await milter.SeeUntilAsync(step)).Select(packet => packet[0])), "CHMRRTLNBE", StringComparison.Ordinal);
        Assert.Equal(answer == "c" ? 2 : 0, store.Copies.Count);

        Task LeftAsync()
        {
            var quit = milter.SeeUntilAsync('Q');
            return rig.PauseUntilAsync(() => quit.IsCompletedSuccessfully && store.Open == 0);
        }
    }
}
