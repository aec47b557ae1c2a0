using MailProxy.Protocols.Conversations;

namespace MailProxy.Fuzz.Tests.Protocols;

/// <summary>The followers of sessions after login. In an input, one octet gives the turn to the client, one to the store, and one asks for the end.</summary>
internal static class ConversationGrammar
{
    private const byte Client = 1;
    private const byte Store = 2;
    private const byte End = 3;

    public static FuzzTarget Target() => new GrammarTarget(["Conversations"],
        [Of<ImapConversation>(), Of<Pop3Conversation>(), Of<SieveConversation>(), Of<SubmissionConversation>()]);

    private static GrammarCheck Of<T>()
        where T : struct, IConversation => new(
        () => SourceStrings.In($"tests/MailProxy.Protocols.Tests/Conversations/{typeof(T).Name}*").Where(text => text is [_, ':', ..]).Select(FromScript),
        (octets, random) => Assert.Equal(Follow<T>(octets, int.MaxValue), Follow<T>(octets, random.Next(1, 8))));

    private static string FromScript(string script) => string.Concat(script.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.Length > 2).Select(
        line => (char)(line[0] == 'C' ? Client : Store) + line[2..].TrimStart().Replace("\\r", "\r").Replace("\\n", "\n").Replace("|", "")));

    // Returns the stand after each turn before the end. It must not depend on the size of the pieces.
    private static string Follow<T>(byte[] octets, int pieceSize)
        where T : struct, IConversation
    {
        var (conversation, stands, isEnding) = (default(T), new StringBuilder(), false);
        foreach (var range in octets.AsSpan().SplitAny(Client, Store, End))
        {
            var turn = range.Start.Value == 0 ? Client : octets[range.Start.Value - 1];
            if (turn == End)
            {
                conversation.End();
                isEnding = true;
            }

            for (var rest = octets.AsSpan(range); !rest.IsEmpty; rest = rest[Math.Min(pieceSize, rest.Length)..])
            {
                var piece = rest[..Math.Min(pieceSize, rest.Length)];
                var passed = Show(ref conversation, turn == Client, piece);
                Assert.True(passed >= (isEnding ? 0 : piece.Length) && passed <= piece.Length, "Octets are lost or made up.");
            }

            stands.Append(isEnding ? 0 : (int)conversation.Stand);
        }

        return stands.ToString();
    }

    private static int Show<T>(ref T conversation, bool isFromClient, ReadOnlySpan<byte> piece)
        where T : struct, IConversation
    {
        if ((isFromClient ? conversation.UnseenFromClient : conversation.UnseenFromStore) <= piece.Length)
        {
            return isFromClient ? conversation.FromClient(piece) : conversation.FromStore(piece);
        }

        if (isFromClient)
        {
            conversation.PassFromClient(piece.Length);
        }
        else
        {
            conversation.PassFromStore(piece.Length);
        }

        return piece.Length;
    }
}
