using System.Text;
using MailProxy.Protocols.Conversations;

namespace MailProxy.Protocols.Tests.Conversations;

/// <summary>
/// A conversation as text. Each line begins with <c>C:</c> or <c>S:</c>, followed by Latin-1 text with <c>\r</c> and <c>\n</c> as escapes. A "|" in the store's
/// text marks a boundary: a position where the proxy may insert its closing message, such as BYE.
/// </summary>
internal sealed class Script
{
    private readonly List<(bool IsFromClient, byte[] Octets)> _steps = [];
    private readonly HashSet<int> _boundaries = [];
    private readonly int _fromStore;

    public Script(string text)
    {
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var said = line[2..].TrimStart().Replace("\\r", "\r", StringComparison.Ordinal).Replace("\\n", "\n", StringComparison.Ordinal);
            var octets = new StringBuilder();
            foreach (var octet in said)
            {
                if (octet == '|')
                {
                    _boundaries.Add(_fromStore + octets.Length);
                }
                else
                {
                    octets.Append(octet);
                }
            }

            var isFromClient = line[0] == 'C';
            _fromStore += isFromClient ? 0 : octets.Length;
            _steps.Add((isFromClient, Encoding.Latin1.GetBytes(octets.ToString())));
        }
    }

    /// <summary>The total number of octets from client and store.</summary>
    public int Length => _steps.Sum(step => step.Octets.Length);

    /// <summary>The boundaries, as offsets in the store's data.</summary>
    public IReadOnlySet<int> Boundaries => _boundaries;

    /// <summary>Returns the conversation's state after each step, with the data cut into pieces of this size.</summary>
    public List<ConversationStand> Stands<T>(int pieceSize)
        where T : struct, IConversation
    {
        var conversation = default(T);
        var stands = new List<ConversationStand>();
        foreach (var (isFromClient, octets) in _steps)
        {
            foreach (var piece in octets.Chunk(pieceSize))
            {
                Show(ref conversation, isFromClient, piece);
            }

            stands.Add(conversation.Stand);
        }

        return stands;
    }

    /// <summary>Ends the conversation after a number of octets. Returns how many octets went to the client, and the final state.</summary>
    public (int ToClient, ConversationStand Stand) EndAt<T>(int position, int pieceSize)
        where T : struct, IConversation
    {
        var conversation = default(T);
        var (toClient, shown) = (0, 0);
        foreach (var (isFromClient, octets) in _steps)
        {
            var rest = octets.AsSpan();
            while (!rest.IsEmpty)
            {
                if (shown == position)
                {
                    conversation.End();
                }

                var length = Math.Min(pieceSize, rest.Length);
                length = shown < position ? Math.Min(length, position - shown) : length;
                var passed = Show(ref conversation, isFromClient, rest[..length]);
                toClient += isFromClient ? 0 : passed;
                shown += length;
                rest = rest[length..];
                if (shown > position && conversation.Stand == ConversationStand.Boundary)
                {
                    return (toClient, ConversationStand.Boundary);
                }
            }
        }

        return (toClient, conversation.Stand);
    }

    private static int Show<T>(ref T conversation, bool isFromClient, ReadOnlySpan<byte> octets)
        where T : struct, IConversation
    {
        // As in large transfers, skip the octets that the tracker does not need to inspect. Skip them only if more such octets follow, because the tracker must
        // see the last one.
        var unseen = isFromClient ? conversation.UnseenFromClient : conversation.UnseenFromStore;
        if (unseen > octets.Length)
        {
            if (isFromClient)
            {
                conversation.PassFromClient(octets.Length);
            }
            else
            {
                conversation.PassFromStore(octets.Length);
            }

            return octets.Length;
        }

        return isFromClient ? conversation.FromClient(octets) : conversation.FromStore(octets);
    }
}
