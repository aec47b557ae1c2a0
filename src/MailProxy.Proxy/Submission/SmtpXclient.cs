namespace MailProxy.Proxy.Submission;

/// <summary>
/// Reads XCLIENT from trusted proxies in front of this node. Postfix's XCLIENT_README describes the command, and Dovecot has added SESSION and TTL. The
/// attribute LOGIN is ignored, because users log in at this node.
/// </summary>
internal static class SmtpXclient
{
    public const string Offer = "XCLIENT NAME ADDR PORT PROTO HELO DESTADDR DESTPORT SESSION TTL";

    public const string Refusal = "550 5.7.0 Not from this address.\r\n";

    public const string NotNow = "503 5.5.1 Not within a transaction, nor after login.\r\n";

    /// <summary>
    /// Reads the arguments of XCLIENT. If the command is refused, <c>Refusal</c> is the reply. If the session must end, <c>Failure</c> is the reason. If both
    /// are null, the command was accepted. The session then begins again with a greeting.
    /// </summary>
    public static (string? Refusal, ProxyFailure? Failure) Read(DialogueSettings settings, in ReadOnlySequence<byte> argument)
    {
        if (!settings.Session.IsTrusted)
        {
            return (Refusal, null);
        }

        return Xclient.TryParse(argument, out var said) != ReadStatus.Done
            ? ("501 5.5.4 XCLIENT takes NAME=value, values in xtext.\r\n", null)
            : (null, ClientIdentity.Accept(settings, said!));
    }
}
