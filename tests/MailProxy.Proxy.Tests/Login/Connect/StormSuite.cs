using MailProxy.Proxy.Tests.Rig;
using MailProxy.Routing.Catalog;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Login.Connect;

/// <summary>More logins or messages than a store's address may have under way.</summary>
public abstract class StormSuite(RigTransport on)
{
    [Fact]
    public async Task Logins_wait_their_turn_and_a_client_that_has_left_costs_the_store_nothing()
    {
        await using var rig = new ProxyRig(on);
        rig.Stores.Health.LoginsAtOnce = 1;
        await using var store = await rig.StoreAsync("store-1", 143);
        var first = await LogInAsync(await rig.ConnectAsync(MailProtocol.Imap));
        var atStore = await store.AcceptOneAsync();
        var gone = await LogInAsync(await rig.ConnectAgainAsync());
        await WaitingAsync(rig, 1);
        var last = await LogInAsync(await rig.ConnectAgainAsync());
        await WaitingAsync(rig, 2);
        await gone.EndAsync();
        await Eventually.TrueAsync(
            () => rig.Node.Sessions.Entries(null).Count(entry => entry.Context.Connection.ConnectionClosed.IsCancellationRequested) == 1);
        await LetInAsync(atStore);
        await store.AcceptImapLoginAsync();
        await first.ExpectAsync("a OK *");
        await last.ExpectAsync("a OK *");
    }

    [Fact]
    public async Task Timeouts_at_a_store_that_serves_a_queue_do_not_mark_it_as_down()
    {
        await using var rig = new ProxyRig(on);
        (rig.Stores.Health.LoginsAtOnce, rig.Stores.Health.Failures) = (2, 1);
        await using var store = await rig.StoreAsync("store-1", 143);
        var unlucky = await LogInAsync(await rig.ConnectAsync(MailProtocol.Imap));
        await store.AcceptOneAsync();
        rig.Time.Advance(TimeSpan.FromMilliseconds(10));
        var served = await LogInAsync(await rig.ConnectAgainAsync());
        var atStore = await store.AcceptOneAsync();
        var queued = await LogInAsync(await rig.ConnectAgainAsync());
        await WaitingAsync(rig, 1);
        await LetInAsync(atStore);
        await store.AcceptImapLoginAsync();
        await served.ExpectAsync("a OK *");
        await queued.ExpectAsync("a OK *");
        await rig.AdvanceUntilAsync(unlucky.ExpectAsync("a NO [UNAVAILABLE] *"), rig.Limits.StoreGreeting * 3);
        Assert.Empty(rig.Node.Health.Down);
    }

    [Theory]
    [InlineData(MailProtocol.Imap)]
    [InlineData(MailProtocol.Mx)]
    public async Task The_queue_of_a_store_that_dies_hears_so_at_once(MailProtocol protocol)
    {
        await using var rig = new ProxyRig(on);
        (rig.Stores.Health.LoginsAtOnce, rig.Stores.Health.Failures) = (1, 1);
        await using var store = await rig.StoreAsync("store-1", protocol == MailProtocol.Imap ? 143 : 24);
        Func<DialogueClient, Task<DialogueClient>> ask = protocol == MailProtocol.Imap ? LogInAsync : NameRecipientAsync;
        var first = await ask(await rig.ConnectAsync(protocol));
        var atStore = await store.AcceptOneAsync();
        DialogueClient[] clients = [first, await ask(await rig.ConnectAgainAsync()), await ask(await rig.ConnectAgainAsync())];
        await WaitingAsync(rig, 2, protocol);
        await atStore.DisposeAsync();
        foreach (var client in clients)
        {
            await client.ExpectAsync(protocol == MailProtocol.Imap ? "a NO [UNAVAILABLE] *" : "451 4.4.* *");
        }
    }

    [Fact]
    public async Task A_user_who_moves_during_the_wait_logs_in_at_the_new_store()
    {
        await using var rig = new ProxyRig(on);
        rig.Stores.Health.LoginsAtOnce = 1;
        await using var old = await rig.StoreAsync("store-1", 143);
        await using var next = await rig.StoreAsync("store-2", 143);
        await LogInAsync(await rig.ConnectAsync(MailProtocol.Imap));
        await old.AcceptOneAsync();
        var client = await LogInAsync(await rig.ConnectAgainAsync());
        await WaitingAsync(rig, 1);
        rig.Router.Pin("alice@example.org", "store-2");
        rig.Time.Advance(TimeSpan.FromMilliseconds(250));
        await next.AcceptImapLoginAsync();
        await client.ExpectAsync("a OK *");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_kept_connection_makes_room_for_one_that_gets_no_greeting(bool isIdleAlready)
    {
        await using var rig = new ProxyRig(on);
        await using var store = await rig.StoreAsync("store-1", 24);
        var first = await NameRecipientAsync(await rig.ConnectAsync(MailProtocol.Mx));
        var process = ServeLmtpAsync(await store.AcceptOneAsync());
        await first.ExpectAsync("250 *");
        var second = await NameRecipientAsync(await rig.ConnectAgainAsync());
        var starving = await store.AcceptOneAsync();

        rig.Time.Advance(TimeSpan.FromSeconds(isIdleAlready ? 0 : 0.5));
        await SendMessageAsync(first);
        rig.Time.Advance(TimeSpan.FromSeconds(isIdleAlready ? 0.5 : 0));

        await process;
        _ = ServeLmtpAsync(starving);
        await second.ExpectAsync("250 *");
    }

    [Fact]
    public async Task The_connections_of_a_storm_are_soon_left_to_other_proxies()
    {
        await using var rig = new ProxyRig(on, reactors: 1);
        await using var store = await rig.StoreAsync("store-1", 24);
        var (clients, processes) = (new List<DialogueClient>(), new List<Task>());
        while (clients.Count < 5)
        {
            clients.Add(await NameRecipientAsync(await rig.ConnectAsync(MailProtocol.Mx)));
            processes.Add(ServeLmtpAsync(await store.AcceptOneAsync()));
            await clients[^1].ExpectAsync("250 *");
        }

        await Task.WhenAll(clients.Select(SendMessageAsync));
        rig.Time.Advance(TimeSpan.FromSeconds(2));
        await Eventually.TrueAsync(() => processes.Count(process => process.IsCompletedSuccessfully) == 3);
    }

    private static async Task SendMessageAsync(DialogueClient client)
    {
        foreach (var (command, answer) in new[] { ("DATA", "354 *"), ("Subject: hello\r\n\r\n.", "250 *"), ("NOOP", "250 *") })
        {
            await client.SendLineAsync(command);
            await client.ExpectAsync(answer);
        }
    }

    private static async Task ServeLmtpAsync(DialogueClient proxy)
    {
        await proxy.SendLineAsync("220 store");
        while (await proxy.ReadLineAsync() is not (null or "QUIT") and var command)
        {
            if (command == "DATA")
            {
                await proxy.SendLineAsync("354 go on");
                await proxy.ExpectUntilAsync(".");
            }

            await proxy.SendLineAsync("250 2.0.0 done");
        }

        await proxy.DisposeAsync();
    }

    private static Task WaitingAsync(ProxyRig rig, int count, MailProtocol protocol = MailProtocol.Imap)
    {
        var server = rig.Router.Route("alice@example.org", "store-1").Store!.Candidates[0];
        var turns = rig.Node.Health.Queues.Of(server.For(protocol == MailProtocol.Imap ? StoreService.Imap : StoreService.Lmtp)!);
        return Eventually.TrueAsync(() => turns.Waiting == count);
    }

    private static async Task LetInAsync(DialogueClient proxy)
    {
        await proxy.SendLineAsync("* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] store");
        await proxy.ExpectAsync("L AUTHENTICATE PLAIN *");
        await proxy.SendLineAsync("L OK [CAPABILITY IMAP4rev1] in");
    }

    private static async Task<DialogueClient> LogInAsync(DialogueClient client)
    {
        await client.ExpectAsync("\\* OK *");
        await client.SendLineAsync("a LOGIN alice@example.org secret");
        return client;
    }

    private static async Task<DialogueClient> NameRecipientAsync(DialogueClient client)
    {
        await client.ExpectAsync("220 *");
        foreach (var command in new[] { "HELO mx.example.net", "MAIL FROM:<me@example.net>" })
        {
            await client.SendLineAsync(command);
            await client.ExpectAsync("250 *");
        }

        await client.SendLineAsync("RCPT TO:<alice@example.org>");
        return client;
    }
}
