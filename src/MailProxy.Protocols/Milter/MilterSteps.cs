namespace MailProxy.Protocols.Milter;

/// <summary>
/// Flags by which a milter chooses its protocol steps (libmilter's SMFIP_*). Most flags say that the milter does not need to see a step, or does not answer it.
/// The other flags turn on an option.
/// </summary>
[Flags]
public enum MilterSteps : uint
{
    None = 0,

    NoConnect = 1 << 0,

    NoHelo = 1 << 1,

    NoMail = 1 << 2,

    NoRecipient = 1 << 3,

    NoBody = 1 << 4,

    NoHeaders = 1 << 5,

    NoEndOfHeaders = 1 << 6,

    /// <summary>The milter sees header fields but does not answer them. The other Silent flags do the same for other steps.</summary>
    SilentHeaders = 1 << 7,

    NoUnknown = 1 << 8,

    NoData = 1 << 9,

    /// <summary>The milter may answer that it has seen enough of the body.</summary>
    Skip = 1 << 10,

    /// <summary>The milter also wants to see recipients that the MTA refused.</summary>
    RefusedRecipients = 1 << 11,

    SilentConnect = 1 << 12,

    SilentHelo = 1 << 13,

    SilentMail = 1 << 14,

    SilentRecipient = 1 << 15,

    SilentData = 1 << 16,

    SilentUnknown = 1 << 17,

    SilentEndOfHeaders = 1 << 18,

    SilentBody = 1 << 19,

    /// <summary>Header values include the space after the colon, both from the MTA and from the milter.</summary>
    LeadingSpace = 1 << 20,
}
