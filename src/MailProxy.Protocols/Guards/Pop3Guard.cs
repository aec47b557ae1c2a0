using MailProxy.Protocols.Conversations;

namespace MailProxy.Protocols.Guards;

/// <summary>
/// Guards POP3 (RFC 1939). Only the commands that <see cref="Pop3Conversation"/> can follow pass. No login and no XCLIENT
/// is among them. The store's octets are neither changed nor copied.
/// <code>
/// command = verb [SP text] CRLF               short, and in printable ASCII
/// </code>
/// </summary>
public sealed class Pop3Guard() : SessionGuard(new Pop3Conversation())
{
    // RFC 2449 4.
    private const int LineLimit = 255;

    public override bool AwaitsStore => !IsAnswered;

    public override int TailFromStore => HasOutput(isToStore: false) ? 0 : ((Pop3Conversation)Conversation).TailFromStore;

    private protected override bool IsBetweenCommands => true;

    private protected override Step ReadClient()
    {
        var hasEnd = TryPeekLine(0, LineLimit, out var line, out var end);
        if (!hasEnd && Input.Length < LineLimit)
        {
            return Step.NeedsClient;
        }

        // A copy of the conversation tries the command. If only too many others are unanswered, the refusal waits for
        // them, and the command passes at a later try.
        var trial = (Pop3Conversation)Conversation;
        trial.FromClient(Input.Span[..end]);
        if (!hasEnd || line.ContainsAnyExceptInRange((byte)' ', (byte)'~') || trial.Stand == ConversationStand.Opaque)
        {
            return Refuse("-ERR Unknown command, or not after login.\r\n"u8);
        }

        LineToStore(line);
        Input.Remove(end);
        return Step.Done;
    }

    private protected override int ReadStore(ReadOnlySpan<byte> octets)
    {
        if (!HasOutput(isToStore: false))
        {
            return Conversation.FromStore(octets);
        }

        // A refusal is still on its way, and must come first.
        ToClient(octets);
        return 0;
    }
}
