namespace MailProxy.Protocols.Conversations;

/// <summary>A conversation that tells how it has gone.</summary>
public interface IHasConversationResult
{
    ConversationResult Result { get; }
}
