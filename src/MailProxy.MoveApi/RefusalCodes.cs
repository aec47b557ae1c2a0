namespace MailProxy.MoveApi;

/// <summary>The values of <see cref="MoveProblem.Code"/>. They are texts, so that a newer store can send more.</summary>
public static class RefusalCodes
{
    public const string BadRequest = "bad-request";
    public const string NotTrusted = "not-trusted";

    /// <summary>The mailbox or message does not exist any more.</summary>
    public const string Gone = "gone";

    /// <summary>The user's state or another move prevents the step.</summary>
    public const string Conflict = "conflict";

    /// <summary>The store copies as many users as <c>Moves:MaxPulls</c> allows.</summary>
    public const string Busy = "busy";

    /// <summary>The live mailbox does not continue the old copy, and lacks some of its mail.</summary>
    public const string Parted = "parted";

    public const string Failed = "failed";

    /// <summary>Returns the code of a refusal that needs none of its own.</summary>
    public static string OfStatus(int status) => status switch
    {
        400 => BadRequest,
        403 => NotTrusted,
        404 => Gone,
        409 => Conflict,
        _ => Failed,
    };
}
