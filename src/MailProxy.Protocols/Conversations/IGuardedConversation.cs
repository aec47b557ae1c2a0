namespace MailProxy.Protocols.Conversations;

/// <summary>What a guard must know of the store's answers.</summary>
internal interface IGuardedConversation : IConversation, IHasConversationResult
{
    /// <summary>The number of commands that the store has not answered yet.</summary>
    int Unanswered { get; }

    bool IsStoreAtLineStart { get; }
}
