namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>A plugin that many sites load, together with its part for IMAP.</summary>
/// <param name="Setting">The line in the section <c>plugin</c> that turns it on.</param>
internal sealed record DovecotPlugin(string Name, string Setting)
{
    public static DovecotPlugin Acl { get; } = new("acl", "acl = vfile");

    /// <summary>For Maildirs. It limits nothing without a <c>quota_rule</c>.</summary>
    public static DovecotPlugin Quota { get; } = new("quota", "quota = maildir:User");
}
