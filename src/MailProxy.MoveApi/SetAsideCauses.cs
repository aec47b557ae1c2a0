namespace MailProxy.MoveApi;

/// <summary>The values of <see cref="SetAsideFile.Cause"/>. They are texts, so that a newer version can write more.</summary>
public static class SetAsideCauses
{
    /// <summary>The user has most likely deleted the mail.</summary>
    public const string Deleted = "deleted";

    /// <summary>The same, but all of the user's folders have lost all their mail, as they do with a lost disk.</summary>
    public const string Emptied = "emptied";

    /// <summary>The live mailbox lacks the mail, and nothing shows that the user has deleted it.</summary>
    public const string Unexplained = "unexplained";

    /// <summary>It was saved before a deletion, and the live mailbox has not been read since.</summary>
    public const string Unverified = "unverified";

    /// <summary>The live mailbox had the mail after the deletion, but the other store frees its files only later.</summary>
    public const string Verified = "verified";

    public static string Of(Absence absence) => absence switch
    {
        Absence.DeletedByUser => Deleted,
        Absence.Emptied => Emptied,
        _ => Unexplained,
    };
}
