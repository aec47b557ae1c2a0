namespace MailProxy.Moves;

/// <summary>The codes of refusals, and of what a dry run has found. They are values of <c>--json</c>.</summary>
internal static class MoveCauses
{
    public const string Aliases = "aliases";
    public const string Annotations = "annotations";
    public const string Autoexpunge = "autoexpunge";
    public const string Copy = "copy";
    public const string Damaged = "damaged";
    public const string Dates = "dates";
    public const string Login = "login";
    public const string MailAtTarget = "mail-at-target";
    public const string Names = "names";
    public const string NotCopied = "not-copied";
    public const string NotOwn = "not-own";
    public const string Other = "other";
    public const string Parted = "parted";
    public const string Path = "path";
    public const string Plugin = "plugin";
    public const string Pop3Ids = "pop3-ids";
    public const string Proxies = "proxies";
    public const string Queue = "queue";
    public const string Quota = "quota";
    public const string Rights = "rights";
    public const string RulesFollow = "rules-follow";
    public const string SameFiles = "same-files";
    public const string Scripts = "scripts";
    public const string Separator = "separator";
    public const string SetAside = "set-aside";
    public const string Sharing = "sharing";
    public const string Size = "size";
    public const string StrayBackup = "stray-backup";
    public const string Subscriptions = "subscriptions";
    public const string Unmerged = "unmerged";
}

/// <summary>Something that a move will not keep, or that the user will notice.</summary>
/// <param name="Cause">One of <see cref="MoveCauses"/>.</param>
internal sealed record MoveNote(string Cause, string Text);
