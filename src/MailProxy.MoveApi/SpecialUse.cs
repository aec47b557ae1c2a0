namespace MailProxy.MoveApi;

/// <summary>Special uses of mailboxes (RFC 6154). A new user gets INBOX, Drafts, Sent, Junk, Trash and Archive.</summary>
public enum SpecialUse
{
    None,
    Archive,
    Drafts,
    Junk,
    Sent,
    Trash,
}
