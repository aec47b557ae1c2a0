namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>The configuration from which a Dovecot starts.</summary>
internal enum DovecotSetup
{
    /// <summary>The dovecot.conf of docs/dovecot.md, which replaces Debian's.</summary>
    Manual,

    /// <summary>What that page's commands leave in a private /etc and /var, with its users and passwords. Needs root.</summary>
    ManualWithCommands,

    /// <summary>Debian's files, as at a site that ran Dovecot before. The host's accounts cannot log in.</summary>
    Debian,
}
