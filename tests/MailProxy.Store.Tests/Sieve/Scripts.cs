using System.Collections.Immutable;
using MailProxy.Store.Engine;
using MailProxy.Store.Tests.Engine;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Sieve;

internal static class Scripts
{
    public const string Personal = "To: alice@example.org\r\nSubject: hello\r\n\r\n.dot\r\n";

    /// <summary>Gives Alice an active Sieve script. Single quotes in the script are replaced by double quotes.</summary>
    public static async Task SetScriptAsync(this TestStore store, string script)
    {
        await store.Engine.OpenUserAsync(Alice, Stop);
        var texts = ImmutableDictionary<string, string>.Empty.Add("main", SieveRunTests.RequireAll + script.Replace('\'', '"'));
        await store.Engine.Parts.FilterChanges.ChangeScriptsAsync(Alice, _ => new(texts, "main"));
    }

    /// <summary>Delivers a message to Alice through her script.</summary>
    public static async Task FilterAsync(this TestStore store, string content = Personal, string sender = "joe@example.net", DeliveryId? id = null)
    {
        await using var draft = await store.DraftAsync(content);
        await store.Engine.FilterAndDeliverAsync(draft, new(sender), [Alice], id, Stop);
    }

    /// <summary>Returns the mailbox and the flags of each of a user's messages.</summary>
    public static async Task<string> PlacesAsync(this TestStore store, string user = Alice)
    {
        List<string> places = [];
        foreach (var info in (await (await store.Engine.OpenUserAsync(user, Stop)).ListAsync(Stop)).Where(info => info.CanSelect))
        {
            await using var mailbox = await store.MailboxAsync(user, info.Name);
            places.AddRange(mailbox.Snapshot.Messages.Select(
                message => string.Join(' ', [info.Name, .. message.Flags == default ? [] : new[] { $"{message.Flags}" }, .. message.Keywords])));
        }

        return string.Join(", ", places);
    }
}
