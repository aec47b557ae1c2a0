using MailProxy.Protocols.Conversations;

namespace MailProxy.Proxy.Splice;

internal static class ProtocolFollowers
{
    /// <summary>Returns an object that finds the boundaries between the commands of a session. Returns null if this is not possible in the protocol.</summary>
    public static IProtocolFollower? Of(MailProtocol protocol) => protocol switch
    {
        MailProtocol.Imap => new ProtocolFollower<ImapConversation>(default),
        MailProtocol.Pop3 => new ProtocolFollower<Pop3Conversation>(default),
        MailProtocol.Submission => new ProtocolFollower<SubmissionConversation>(default),
        MailProtocol.Sieve => new ProtocolFollower<SieveConversation>(default),
        _ => null,
    };
}
