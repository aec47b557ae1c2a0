using System.Text;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Delivers messages that have an id, and finds them again.</summary>
internal static class ClusterMail
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);

    /// <summary>Delivers one message. Retries after a temporary failure, as a mail server does.</summary>
    public static async Task DeliverAsync(this IMailCluster cluster, string user, string id)
    {
        await Eventually.TrueAsync(
            async () =>
            {
                await using var sender = await MailSender.ConnectAsync(cluster.Port(25));
                var answer = await sender.DeliverAsync("me@example.net", [user], Messages.Make(id));
                Assert.Matches("^[24]", answer);
                return answer.StartsWith('2');
            },
            everyMilliseconds: 50,
            within: Patience);
    }

    /// <summary>Returns the sorted ids of the messages in a user's INBOX, including duplicates.</summary>
    public static async Task<List<string>> IdsAsync(this IMailCluster cluster, string user) =>
    [
        .. (await MailClients.ReadInboxAsync(cluster, user)).Select(message => Encoding.Latin1.GetString(message).Split("Message-ID: <")[1].Split('@')[0])
            .Order(StringComparer.Ordinal),
    ];
}
