namespace MailProxy.Proxy.Failures;

/// <summary>The replies to clients, the log level and the metric for one kind of failure.</summary>
/// <param name="Imap">
/// The IMAP response code, such as <c>[AUTHENTICATIONFAILED]</c>. The code follows the tagged NO, or <c>* BYE</c> if the failure ends the session.
/// </param>
/// <param name="SmtpAuth">The reply code and enhanced status that answer AUTH or end the session.</param>
/// <param name="SmtpRecipient">The reply code and enhanced status that answer RCPT or DATA.</param>
/// <param name="Text">One sentence for the user, which must not contain anything that helps an attacker.</param>
/// <param name="Level">
/// The log level. It is Information for refused logins and recipients, and Debug for other errors of clients. It is Warning or Error for faults of this node or
/// a store.
/// </param>
/// <param name="Metric">The value of the tag <c>error.type</c> in metrics.</param>
internal sealed record FailureRow(
    string Imap, string Pop3, string SmtpAuth, string SmtpRecipient, string Text, LogLevel Level, string Metric, bool EndsSession = false)
{
    /// <summary>True if the same login may succeed later.</summary>
    public bool IsTemporary => Imap == "[UNAVAILABLE]";

    /// <summary>
    /// The response code after NO or BYE in ManageSieve (RFC 5804 1.3), such as <c>(TRYLATER)</c>, with a space at its end. The text is empty if the failure
    /// has no code, e.g. for a wrong password.
    /// </summary>
    public string Sieve => (Imap, EndsSession) switch
    {
        ("[UNAVAILABLE]", _) or ("[LIMIT]", false) => "(TRYLATER) ",
        ("[PRIVACYREQUIRED]", _) => "(ENCRYPT-NEEDED) ",
        _ => "",
    };
}
