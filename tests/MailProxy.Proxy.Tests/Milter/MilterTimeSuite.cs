using MailProxy.Proxy.Milter;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Milter;

/// <summary>Tests how long a sender waits for the reply to its message. Each test advances the clock once, to the moment when the reply is due.</summary>
public abstract class MilterTimeSuite(RigTransport on) : MilterRig(on)
{
    private static readonly TimeSpan Little = TimeSpan.FromSeconds(2);

    [Fact]
    public async Task Slow_milters_share_one_limit()
    {
        await using var first = new ScriptedMilter { Answers = { ['E'] = ["p"] } };
        await using var second = new ScriptedMilter();
        await using var rig = Rig(first, second);
        rig.Milter.Servers[0].OnFailure = MilterFailure.Accept;
        rig.Milter.MessageTimeout = TimeSpan.FromSeconds(50);
        var client = await MailAsync(rig);
        await using var listener = await rig.StoreAsync("store-1", 24);
        var store = await NameAliceAsync(listener, client);
        await SendAsync(client);
        await first.SeeUntilAsync('E');
        rig.Time.Advance(rig.Milter.MessageTimeout + Little);

        // The first milter has used up the shared time limit, and its failure is tolerated. The second milter is required, but has no time left.
        await client.ExpectAsync("451 4.7.1 *");
        await store.AssertCutAsync();
        Assert.Equal(
            2, rig.Log.Entries.Count(
                entry => entry.Text.Contains("all milters together have 50 s for a message (Milter:MessageTimeout)", StringComparison.Ordinal)));

        // The timeout ended only the message. The session continues.
        await client.SendLineAsync("NOOP");
        await client.ExpectAsync("250 *");
    }

    [Fact]
    public async Task Progress_replies_do_not_extend_the_shared_limit()
    {
        await using var milter = new ScriptedMilter { Answers = { ['B'] = ["p"], ['E'] = ["c"] } };
        await using var rig = Rig(milter);
        rig.Milter.Servers[0].ContentTimeout = TimeSpan.FromMinutes(4);
        rig.Milter.MessageTimeout = TimeSpan.FromMinutes(1);
        var client = await MailAsync(rig);
        await using var listener = await rig.StoreAsync("store-1", 24);
        var store = await NameAliceAsync(listener, client);
        await SendAsync(client);
        await milter.SeeUntilAsync('B');
        rig.Time.Advance(rig.Milter.MessageTimeout + Little);
        await client.ExpectAsync("451 4.7.1 *");
        await store.AssertCutAsync();
    }

    [Fact]
    public async Task The_time_of_the_milters_is_subtracted_from_that_of_the_stores()
    {
        await using var milter = new ScriptedMilter { Answers = { ['E'] = ["p"] } };
        await using var rig = Rig(milter);
        rig.Milter.Servers[0].OnFailure = MilterFailure.Accept;
        rig.Milter.MessageTimeout = TimeSpan.FromSeconds(50);
        var client = await MailAsync(rig);
        await using var listener = await rig.StoreAsync("store-1", 24);
        var store = await NameAliceAsync(listener, client);
        await SendAsync(client);
        await milter.SeeUntilAsync('E');
        rig.Time.Advance(rig.Milter.MessageTimeout + Little);
        await store.TakeDataAsync();
        rig.Time.Advance(rig.Limits.RelayVerdict - rig.Milter.MessageTimeout);
        await client.ExpectAsync("451 4.4.2 *");
    }

    [Fact]
    public async Task A_restarted_transaction_has_the_rest_of_the_messages_time()
    {
        await using var milter = new ScriptedMilter { Answers = { ['E'] = ["e<other@example.net>\0", "c"] } };
        await using var rig = Rig(milter);
        rig.Limits.RelayVerdict = rig.Limits.StoreGreeting / 2;
        var client = await MailAsync(rig);
        await using var listener = await rig.StoreAsync("store-1", 24);
        var store = await NameAliceAsync(listener, client);
        await SendAsync(client);
        await store.AssertCutAsync();

        // The store sends no greeting. The timeout for the message's reply expires before the timeout for the greeting.
        var silent = await listener.AcceptOneAsync();
        rig.Time.Advance(rig.Limits.RelayVerdict + Little);
        await client.ExpectAsync("451 4.4.2 *");
        await silent.ExpectGoneAsync();
        await client.SendLineAsync("NOOP");
        await client.ExpectAsync("250 *");
    }

    [Fact]
    public async Task A_restarted_transaction_is_finished_while_the_node_stops()
    {
        await using var milter = new ScriptedMilter { Answers = { ['E'] = ["e<other@example.net>\0", "c"] } };
        await using var rig = Rig(milter);
        var client = await MailAsync(rig);
        await using var listener = await rig.StoreAsync("store-1", 24);
        var store = await NameAliceAsync(listener, client);
        await SendAsync(client);
        await store.AssertCutAsync();
        var again = await listener.AcceptOneAsync();
        var stopped = rig.Server!.StopAsync(TimeSpan.FromMinutes(10));
        await again.SendLineAsync("220 store LMTP");
        await again.ExpectAsync("LHLO *");
        await again.SendLineAsync("250 8BITMIME");
        await again.ExpectAsync("MAIL FROM:<other@example.net>");
        await again.SendLineAsync("250 OK");
        await again.TakeRecipientAsync("alice@example.org");
        await again.TakeDataAsync();
        await again.SendLineAsync("250 OK");
        await client.ExpectAsync("250 2.0.0 *");
        await client.ExpectAsync("421 *");
        await stopped;
    }
}
