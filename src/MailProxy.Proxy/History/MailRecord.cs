namespace MailProxy.Proxy.History;

/// <summary>What became of a message for one recipient. An alias has a record for each member. A text that is not known is empty.</summary>
/// <param name="Message">This proxy's id of the message, as in its <c>Received:</c> field.</param>
/// <param name="User">The user who logged in to send the message.</param>
/// <param name="Mailbox">The user or address to which the recipient leads.</param>
/// <param name="MessageId">From the message's header, without angle brackets.</param>
/// <param name="Answer">What the sender heard.</param>
/// <param name="Store">The id of the store or relay.</param>
/// <param name="Detail">That server's address and answer, which may have its queue id, or the reason for a failure.</param>
public sealed record MailRecord(
    DateTimeOffset Time, MailFate Fate, string Recipient, string Mailbox, string Sender, string User, string MessageId, string Message, string Protocol,
    string Client, string Answer, string Store, string Detail);
