namespace MailProxy.Protocols.Conversations;

/// <summary>How a conversation has gone, if it ends now.</summary>
public enum ConversationResult
{
    /// <summary>Each command has its answer, and the client has not said goodbye.</summary>
    Answered,

    /// <summary>The client has sent LOGOUT or QUIT, and each command before that has its answer.</summary>
    Quit,

    Unanswered,

    /// <summary>The store has refused the last command, or has reported a fault of its own.</summary>
    Refused,

    /// <summary>The proxy cannot follow the conversation.</summary>
    Unknown,
}
