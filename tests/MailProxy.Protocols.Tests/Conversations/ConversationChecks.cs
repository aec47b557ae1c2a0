using MailProxy.Protocols.Conversations;
using Xunit;

namespace MailProxy.Protocols.Tests.Conversations;

internal static class ConversationChecks
{
    private static readonly int[] PieceSizes = [1, 2, 3, 5, 7, 30, int.MaxValue];

    /// <summary>
    /// Checks the conversation's state after each step, with the data cut into pieces of each size. B means boundary, "-" busy, and O opaque.
    /// </summary>
    public static void Stands<T>(string script, string expected)
        where T : struct, IConversation
    {
        foreach (var size in PieceSizes)
        {
            Assert.Equal(expected, string.Concat(new Script(script).Stands<T>(size).Select(Letter)));
        }
    }

    /// <summary>Ends the conversation at every position. The client must get the store's data up to a boundary, and nothing more.</summary>
    public static void EndsAtBoundaries<T>(string text)
        where T : struct, IConversation
    {
        var script = new Script(text);
        foreach (var size in PieceSizes)
        {
            for (var position = 0; position < script.Length; position++)
            {
                var (toClient, stand) = script.EndAt<T>(position, size);
                Assert.True(stand == ConversationStand.Boundary, $"End after {position} octets, pieces of {size}: {stand}");
                Assert.True(
                    script.Boundaries.Contains(toClient), $"End after {position} octets, pieces of {size}: goodbye after {toClient} octets of the store");
            }
        }
    }

    private static char Letter(ConversationStand stand) => stand switch
    {
        ConversationStand.Boundary => 'B',
        ConversationStand.Opaque => 'O',
        _ => '-',
    };
}
