namespace MailProxy.MoveApi;

/// <summary>Why the live mailbox lacks a message of a copy. Each value is more doubtful than the one before.</summary>
public enum Absence
{
    /// <summary>The live mailbox continues the copy, so it has most likely had the message.</summary>
    DeletedByUser,

    /// <summary>The same, but several folders had mail, and each has lost all of it.</summary>
    Emptied,

    Unexplained,

    /// <summary>The live mailbox does not continue the copy.</summary>
    Parted,
}
