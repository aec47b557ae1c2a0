namespace MailProxy.Store.Pairs;

/// <summary>The kinds of frames. The standby answers each Contents, Page and End with one Done, and each Group with one Written.</summary>
internal enum PairFrame : byte
{
    Heartbeat,

    /// <summary>From the standby: version and its name. From the serving node: version and the store's id.</summary>
    Hello,

    /// <summary>A link's number, the length of its content, and the content. It belongs to the next Group or Contents.</summary>
    Content,

    /// <summary>A link's number, and the number of the link with the same content. It belongs to the next Group or Contents.</summary>
    Copy,

    /// <summary>The number of a commit group, and its rows.</summary>
    Group,

    /// <summary>Ends the links that the standby has asked for.</summary>
    Contents,

    /// <summary>A table, the start of a range, its end (empty: none), and its rows.</summary>
    Page,

    /// <summary>All pages and contents are sent.</summary>
    End,

    /// <summary>From the standby: the number of a group that is durable there.</summary>
    Written,

    /// <summary>From the standby: a count, and so many links whose content it needs.</summary>
    Wanted,

    /// <summary>From the standby: 1 if it has everything now, otherwise 0.</summary>
    Done,
}
