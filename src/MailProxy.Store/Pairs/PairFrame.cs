namespace MailProxy.Store.Pairs;

/// <summary>
/// The kinds of frames between a serving node and its standby. The standby answers each Contents, Page and End frame with one Done frame, and each Group frame
/// with one Written frame.
/// </summary>
internal enum PairFrame : byte
{
    Heartbeat,

    /// <summary>The first frame. The standby sends the protocol version and its name. The serving node sends the protocol version and the store's id.</summary>
    Hello,

    /// <summary>A message's content: its link number, its length, and its octets. The standby stores it with the next Group or Contents frame.</summary>
    Content,

    /// <summary>A link that shares the content of another link: the two link numbers. The standby stores it with the next Group or Contents frame.</summary>
    Copy,

    /// <summary>The number of a commit group, and its rows.</summary>
    Group,

    /// <summary>Ends a series of Content and Copy frames that the standby has asked for with Wanted.</summary>
    Contents,

    /// <summary>A range of database rows: the table, the start key, the end key (empty at the table's end), and the rows.</summary>
    Page,

    /// <summary>The serving node has sent all pages and all requested content.</summary>
    End,

    /// <summary>From the standby: the number of a commit group that is durable on the standby.</summary>
    Written,

    /// <summary>From the standby: a count, followed by that many numbers of links whose content the standby needs.</summary>
    Wanted,

    /// <summary>From the standby: 1 if it has caught up completely, otherwise 0.</summary>
    Done,
}
