using MailProxy.Protocols.Conversations;

namespace MailProxy.Proxy.Splice;

/// <summary>
/// Tracks the commands and answers between client and store, so that the proxy never inserts its goodbye message in the middle of an answer. Each session has
/// one instance, so the instance must be small.
/// </summary>
internal sealed class ProtocolFollower<TConversation>(TConversation conversation) : IProtocolFollower
    where TConversation : struct, IConversation, IHasConversationResult
{
    [SuppressMessage("Style", "IDE0044", Justification = "Its methods change it: if it were readonly, each call would change a copy.")]
    private TConversation _conversation = conversation;
    private bool _hasClientSpokenLast;

    public SpliceStand Stand => _conversation.Stand switch
    {
        ConversationStand.Boundary => SpliceStand.Boundary,
        ConversationStand.Opaque => SpliceStand.Opaque,
        _ => SpliceStand.Busy,
    };

    public bool AwaitsStore => _conversation switch
    {
        { Stand: ConversationStand.Opaque } => _hasClientSpokenLast,

        // An idle POP3 session is at no boundary either, because its goodbye must wait for a command.
        Pop3Conversation pop3 => !pop3.IsAnswered,
        _ => Stand == SpliceStand.Busy,
    };

    public ConversationResult Result => _conversation.Result;

    public void End() => _conversation.End();

    public int Follow(bool isFromClient, ReadOnlySpan<byte> octets)
    {
        _hasClientSpokenLast = isFromClient;
        return isFromClient ? _conversation.FromClient(octets) : _conversation.FromStore(octets);
    }

    public long Unseen(bool isFromClient) => isFromClient ? _conversation.UnseenFromClient : _conversation.UnseenFromStore;

    public int Tail(bool isFromClient) => !isFromClient && _conversation is Pop3Conversation pop3 ? pop3.TailFromStore : 0;

    public void Pass(bool isFromClient, long octets)
    {
        _hasClientSpokenLast = isFromClient;
        if (isFromClient)
        {
            _conversation.PassFromClient(octets);
        }
        else
        {
            _conversation.PassFromStore(octets);
        }
    }
}
