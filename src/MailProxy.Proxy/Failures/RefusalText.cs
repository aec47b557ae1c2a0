using MailProxy.Protocols.Sieve;

namespace MailProxy.Proxy.Failures;

/// <summary>The directory can give its own text for a refused login. This class puts the protocol's response code in front of that text.</summary>
internal static class RefusalText
{
    /// <summary>Returns the text after <c>NO</c> or <c>-ERR</c>, or the whole reply in SMTP. If the directory gave no text, the result is null.</summary>
    public static string? Of(MailProtocol protocol, FailureRow row, RefusalWords? refusal) => refusal is null ? null : protocol switch
    {
        MailProtocol.Imap => $"{row.Imap} {refusal.Text}",
        MailProtocol.Pop3 => $"{row.Pop3} {refusal.Text}",
        MailProtocol.Sieve => row.Sieve + SieveStringWriter.ForClient(refusal.Text),
        _ => $"{refusal.SmtpCode ?? row.SmtpAuth} {refusal.Text}",
    };
}
