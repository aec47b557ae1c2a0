namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Follows the conversation between a client and a store after login. The proxy thus knows when it can end the session with a goodbye, such as IMAP's BYE. The
/// conversation's text is not stored. Callers must pass all octets to this interface, in order, before forwarding them. Conversations are not thread-safe.
/// </summary>
public interface IConversation
{
    ConversationStand Stand { get; }

    /// <summary>
    /// How many of the client's next octets the proxy may send on without looking at them, e.g. the rest of a literal. Report such octets with
    /// <see cref="PassFromClient"/>, not with <see cref="FromClient"/>.
    /// </summary>
    long UnseenFromClient { get; }

    /// <summary>
    /// How many of the store's next octets the proxy may send on without looking at them, e.g. the rest of a literal. Report such octets with
    /// <see cref="PassFromStore"/>, not with <see cref="FromStore"/>.
    /// </summary>
    long UnseenFromStore { get; }

    /// <summary>
    /// Asks for the end of the conversation. After <see cref="End"/> no new command goes to the store, and the client gets only the answers that are still due.
    /// </summary>
    void End();

    /// <summary>
    /// Reads octets from the client, and returns how many of them may be sent to the store. After <see cref="End"/>, this may be only a part of the octets. The
    /// caller must drop the rest.
    /// </summary>
    int FromClient(ReadOnlySpan<byte> octets);

    /// <summary>
    /// Reads octets from the store, and returns how many of them may be sent to the client. After <see cref="End"/>, this may be only a part of the octets. The
    /// caller must drop the rest.
    /// </summary>
    int FromStore(ReadOnlySpan<byte> octets);

    void PassFromClient(long octets);

    void PassFromStore(long octets);
}

/// <summary>Tells whether the proxy can end a conversation with a goodbye at this point.</summary>
public enum ConversationStand
{
    /// <summary>A goodbye must wait: a command has no answer yet, or a line, a literal or a message has not ended.</summary>
    Busy,

    /// <summary>Every command has its answer. If the proxy says goodbye at this point, the client understands it.</summary>
    Boundary,

    /// <summary>The proxy cannot follow the conversation, because it is compressed, encrypted, or not valid in its protocol.</summary>
    Opaque,
}
