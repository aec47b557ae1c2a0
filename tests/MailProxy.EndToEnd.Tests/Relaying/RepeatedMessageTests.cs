using System.Net;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>
/// One of two stores refuses the message after the final dot. The sender gets a 451 and retries, and each recipient must get the message exactly once.
/// </summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class RepeatedMessageTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_recipient_has_one_copy_after_the_sender_has_repeated_it()
    {
        ForeignProgram.Require("swaks");
        await using var listener = await new PortableTransport().BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        await using var node =
            await RelayingNode.StartAsync(_folder, stores: 1, configuration => configuration["Routing"]!["Stores"]!.AsArray().Add(new JsonObject
            {
                ["Id"] = "store-2",
                ["Address"] = "127.0.0.1",
                ["Ports"] = new JsonObject { ["lmtp"] = ((IPEndPoint)listener.EndPoint).Port },
                ["Tls"] = "none",
            }));
        var message = Messages.Make("repeated");
        var taken = new List<string>();
        foreach (var (verdict, answer) in new[] { ("452 4.2.2 over quota", "451 4.4.0"), ("452 4.2.2 over quota", "451 4.4.0"),
            ("250 2.1.5 taken", "250 2.0.0") })
        {
            var store = ServeAsync(listener, verdict);
            var sent = await node.SendAsync(message, "me@example.net", "alice@example.org,bob@example.org,carol@example.org");
            Assert.Contains(answer, sent.Output, StringComparison.Ordinal);
            var heard = await store;
            if (verdict.StartsWith("250", StringComparison.Ordinal))
            {
                taken.Add(heard);
            }
        }

        Assert.Contains("line 4 of repeated", Assert.Single(taken), StringComparison.Ordinal);
        foreach (var user in new[] { "alice", "carol" })
        {
            Assert.Equal(message, Messages.WithoutTrace(System.Text.Encoding.Latin1.GetBytes(Assert.Single(await node.InboxAsync($"{user}@example.org")))));
        }

        // The message was repeated twice, and the store logs each repeat for both of its recipients. That makes four lines. The store writes its log a moment
        // later.
        await Eventually.TrueAsync(() => node.Store(0).CountOf("already has this message") >= 4, everyMilliseconds: 100);

        Assert.Equal(4, node.Store(0).CountOf("already has this message"));

        // The sender got a 250, so an identical message counts as a new message.
        var last = ServeAsync(listener, "250 2.1.5 taken");
        (await node.SendAsync(message, "me@example.net", "alice@example.org,bob@example.org,carol@example.org")).Expect(0);
        await last;
        Assert.Equal(2, (await node.InboxAsync("alice@example.org")).Count);
    }

    [Fact]
    public async Task A_group_with_a_full_member_gets_the_message_once()
    {
        ForeignProgram.Require("swaks");
        await using var node = await RelayingNode.StartAsync(_folder, stores: 2, static _ => { }, bobsMessages: 1);
        (await node.SendAsync(Messages.Make("fills"), "me@example.net", "bob@example.org")).Expect(0);
        var message = Messages.Make("group");
        for (var attempt = 0; attempt < 3; attempt++)
        {
            Assert.Contains("452 4.2.2", (await node.SendAsync(message, "me@example.net", "team@example.org")).Output, StringComparison.Ordinal);
            Assert.Single(await node.InboxAsync("alice@example.org"));
        }

        await using (var bob = new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, node.Port("imap")))))
        {
            await bob.SendAsync("a LOGIN bob@example.org secret\r\nb SELECT INBOX\r\nc STORE 1 FLAGS \\Deleted\r\nd EXPUNGE\r\n");
            await bob.ExpectUntilAsync("d OK *");
        }

        (await node.SendAsync(message, "me@example.net", "team@example.org")).Expect(0);
        foreach (var user in new[] { "alice@example.org", "bob@example.org" })
        {
            Assert.Contains("line 4 of group", Assert.Single(await node.InboxAsync(user)), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_same_text_sent_twice_is_two_messages()
    {
        ForeignProgram.Require("swaks");
        await using var node = await RelayingNode.StartAsync(_folder, stores: 1, static _ => { });
        const string Report = "From: nas@example.org\r\nSubject: disk is full\r\n\r\n/var 100%\r\n";
        for (var count = 1; count <= 3; count++)
        {
            (await node.SendAsync(Report, "nas@example.org", "alice@example.org")).Expect(0);
            Assert.Equal(count, (await node.InboxAsync("alice@example.org")).Count);
        }
    }

    // Serves one transaction as an LMTP store, and answers the final dot with the given reply.
    private static async Task<string> ServeAsync(IConnectionListener listener, string verdict)
    {
        await using var proxy = new DialogueClient((await listener.AcceptAsync())!);
        await proxy.SendLineAsync("220 store-2 LMTP");
        await proxy.ExpectAsync("LHLO *");
        await proxy.SendLineAsync("250 store-2");
        await proxy.ExpectAsync("MAIL FROM:<me@example.net>*");
        await proxy.SendLineAsync("250 2.1.0 OK");
        await proxy.ExpectAsync("RCPT TO:<bob@example.org>");
        await proxy.SendLineAsync("250 2.1.5 OK");
        await proxy.ExpectAsync("DATA");
        await proxy.SendLineAsync("354 go");
        var lines = await proxy.ExpectUntilAsync(".");
        await proxy.SendLineAsync(verdict);
        return string.Join("\r\n", lines);
    }
}
