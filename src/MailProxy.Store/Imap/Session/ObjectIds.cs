namespace MailProxy.Store.Imap.Session;

/// <summary>Ids of mailboxes and messages that stay the same after RENAME, COPY, MOVE and a move to another store (RFC 8474).</summary>
internal static class ObjectIds
{
    /// <summary>Returns the MAILBOXID, in parentheses. It is made from the UIDVALIDITY, which is unique among a user's mailboxes.</summary>
    public static string Of(MailboxSnapshot mailbox) => string.Create(CultureInfo.InvariantCulture, $"(F{mailbox.UidValidity:x})");

    /// <summary>Returns the EMAILID, or null if the message is gone. Messages with the same id must have the same internal date (RFC 8474 5.1).</summary>
    public static string? Of(IMailbox mailbox, MessageEntry message) => mailbox.ReadDigest(message.Uid) is { } digest
        ? string.Create(CultureInfo.InvariantCulture, $"M{Convert.ToHexStringLower(digest, 0, 16)}{DatePart(message)}")
        : null;

    /// <summary>True if a message has this EMAILID. The message's digest is read only if its internal date matches the date in the id.</summary>
    public static bool Matches(string id, IMailbox mailbox, MessageEntry message) =>
        id.EndsWith(DatePart(message), StringComparison.Ordinal) && id == Of(mailbox, message);

    private static string DatePart(MessageEntry message) => message.InternalDate.ToUnixTimeSeconds().ToString("x", CultureInfo.InvariantCulture);
}
