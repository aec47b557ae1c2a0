using MailProxy.Testing;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>Helpers that begin a transaction with two stores, and check that an aborted transaction delivers nothing.</summary>
internal static class RelayScripts
{
    /// <summary>More lines than the relay buffers before it forwards anything.</summary>
    public static string APiece { get; } = string.Concat(Enumerable.Repeat(new string('x', 76) + "\r\n", 500));

    /// <summary>Sends RCPT for Alice (on store-1) and Bob (on store-2). Both are accepted.</summary>
    public static async Task<(DialogueClient One, DialogueClient Two)> NameAliceAndBobAsync(this ProxyRig rig, DialogueClient client)
    {
        var first = await rig.StoreAsync("store-1", 24);
        var second = await rig.StoreAsync("store-2", 24);
        await client.SendLineAsync("RCPT TO:<alice@example.org>");
        var one = await first.AcceptLmtpAsync();
        await one.TakeRecipientAsync("alice@example.org");
        await client.ExpectAsync("250 *");
        await client.SendLineAsync("RCPT TO:<bob@example.org>");
        var two = await second.AcceptLmtpAsync();
        await two.TakeRecipientAsync("bob@example.org");
        await client.ExpectAsync("250 *");
        return (one, two);
    }

    /// <summary>Asserts that the store's connection ends without the final dot of a message.</summary>
    public static async Task AssertCutAsync(this DialogueClient store)
    {
        try
        {
            while (await store.ReadLineAsync() is { } line)
            {
                Assert.NotEqual(".", line);
            }
        }
        catch (ConnectionResetException)
        {
            // The connection was reset, as expected.
        }
    }
}
