namespace MailProxy.Moves.OldCopies;

/// <summary>The values of <see cref="KeptFile.Reason"/>.</summary>
public static class KeptReasons
{
    public const string Elsewhere = "elsewhere";
    public const string Doubtful = "doubtful";
    public const string InUse = "in-use";
    public const string Failed = "failed";
}
