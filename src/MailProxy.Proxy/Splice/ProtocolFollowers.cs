using MailProxy.Protocols.Conversations;
using MailProxy.Protocols.Guards;

namespace MailProxy.Proxy.Splice;

internal static class ProtocolFollowers
{
    /// <summary>Returns the object that reads a session after its login.</summary>
    public static IProtocolFollower Of(MailProtocol protocol, StoreWelcome store) => protocol switch
    {
        MailProtocol.Imap when store.OffersUnauthenticate => new GuardFollower(new ImapGuard()),
        MailProtocol.Imap => new ImapFollower(),
        MailProtocol.Pop3 => new GuardFollower(new Pop3Guard()),
        MailProtocol.Submission => new GuardFollower(new SubmissionGuard(store.OffersChunking)),
        MailProtocol.Sieve => new GuardFollower(new SieveGuard()),
        _ => throw new ArgumentOutOfRangeException(nameof(protocol), protocol, "This protocol has no login."),
    };

    public static SpliceStand StandOf(ConversationStand stand) => stand switch
    {
        ConversationStand.Boundary => SpliceStand.Boundary,
        ConversationStand.Opaque => SpliceStand.Opaque,
        _ => SpliceStand.Busy,
    };
}
