namespace MailProxy.Protocols.Conversations;

/// <summary>What the client or the store sends next, in IMAP and ManageSieve.</summary>
internal enum LineState : byte
{
    LineStart,
    Tag,
    Verb,
    FirstLine,

    // IMAP: the client's line that ends IDLE.
    IdleLine,
    Text,

    // IMAP: the parts of a tagged response. The response code is read only after NO and BAD.
    AnswerTag,
    AnswerVerb,
    BeforeCode,
    AnswerCode,
    TaggedText,

    // The part of a line that follows a literal.
    LaterLine,

    // The client has announced a literal with {n} and has not sent any of it. The store can still refuse the literal.
    AwaitedLiteral,
    Literal,
}
