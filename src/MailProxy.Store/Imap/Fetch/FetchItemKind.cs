using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Imap.Fetch;

/// <summary>The items of FETCH (fetch-att, RFC 9051 6.4.5).</summary>
internal enum FetchItemKind
{
    Uid,
    Flags,
    InternalDate,
    Size,
    ModSeq,
    Envelope,

    /// <summary>BODY without a section: the message's structure, without extension data.</summary>
    Body,

    BodyStructure,

    /// <summary>Octets of the message, for the items BODY[...], BODY.PEEK[...], RFC822, RFC822.HEADER and RFC822.TEXT.</summary>
    Section,

    /// <summary>A part without its transfer encoding (RFC 3516).</summary>
    Binary,

    BinarySize,
    Preview,
    SaveDate,
    EmailId,
    ThreadId,
}
