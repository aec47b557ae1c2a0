namespace MailProxy.Protocols.Milter;

/// <summary>A milter's replies: the first octet of each packet (libmilter's SMFIR_*).</summary>
public enum MilterVerb : byte
{
    AddRecipient = (byte)'+',

    DeleteRecipient = (byte)'-',

    AddRecipientWithParameters = (byte)'2',

    /// <summary>Accept the message without looking at the rest of it.</summary>
    Accept = (byte)'a',

    ReplaceBody = (byte)'b',

    /// <summary>Continue with the next step.</summary>
    Continue = (byte)'c',

    /// <summary>Accept the message and drop it, so that the sender sees no error.</summary>
    Discard = (byte)'d',

    /// <summary>Changes the envelope sender.</summary>
    ChangeFrom = (byte)'e',

    /// <summary>Adds a header field after the others.</summary>
    AddHeader = (byte)'h',

    InsertHeader = (byte)'i',

    /// <summary>Changes or deletes a header field.</summary>
    ChangeHeader = (byte)'m',

    /// <summary>The protocol options that the milter has chosen from the MTA's offer.</summary>
    Negotiate = (byte)'O',

    /// <summary>The milter is still working, so the MTA should wait longer.</summary>
    Progress = (byte)'p',

    Quarantine = (byte)'q',

    /// <summary>Refuse the message or the recipient permanently.</summary>
    Reject = (byte)'r',

    /// <summary>The milter does not need the rest of the body.</summary>
    Skip = (byte)'s',

    TemporaryFailure = (byte)'t',

    /// <summary>Refuse with the code and text that the milter gives.</summary>
    ReplyCode = (byte)'y',
}
