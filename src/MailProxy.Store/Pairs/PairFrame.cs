namespace MailProxy.Store.Pairs;

/// <summary>
/// The kinds of frames between a serving node and its standby. The standby answers each Contents, Page and End frame with one Done frame, and each Group frame
/// with one Written frame.
/// </summary>
internal enum PairFrame : byte
{
    Heartbeat,

    /// <summary>The first frame of each side: the protocol version, and a <see cref="PairHello"/>.</summary>
    Hello,

    /// <summary>
    /// A message's content. The frame has the link number (the content's id in the store), the length and the octets. The standby stores the content when the
    /// next Group or Contents frame arrives.
    /// </summary>
    Content,

    /// <summary>
    /// A message that shares another message's content. The frame has the link numbers (content ids) of both. The standby stores the copy when the next Group
    /// or Contents frame arrives.
    /// </summary>
    Copy,

    /// <summary>The number of a commit group, and its rows.</summary>
    Group,

    /// <summary>Ends a series of Content and Copy frames. The serving node sends such a series in answer to a Wanted frame.</summary>
    Contents,

    /// <summary>A range of database rows: the table, the start key, the end key (empty at the table's end), and the rows.</summary>
    Page,

    /// <summary>The serving node has sent all pages and all requested content.</summary>
    End,

    /// <summary>From the standby: the number of a commit group that is durable on the standby.</summary>
    Written,

    /// <summary>From the standby: a request for missing message content. The frame has a count, followed by that many link numbers (content ids).</summary>
    Wanted,

    /// <summary>From the standby: 1 if it has caught up completely, otherwise 0.</summary>
    Done,

    /// <summary>From the standby: rows with a digest as their value. The answer is a Survey frame with those of them that the serving node lacks.</summary>
    Survey,

    /// <summary>From the standby: the name of a file that it has set aside. The answer is an Offer frame with a <see cref="OfferAnswer"/>.</summary>
    Offer,

    /// <summary>From the standby: the name, the length and the octets of such a file.</summary>
    File,

    /// <summary>From the standby: 1 if the catch-up may begin, or 0 if an operator must choose between the two nodes.</summary>
    Ready,

    /// <summary>Like Offer, for a file that a move has set aside.</summary>
    MovedOffer,

    /// <summary>Like File, for such a file.</summary>
    MovedFile,

    /// <summary>The name of such a file, which the standby deletes.</summary>
    MovedDeleted,
}

internal enum OfferAnswer : byte
{
    Wanted,
    Waiting,
    PutBack,
}
