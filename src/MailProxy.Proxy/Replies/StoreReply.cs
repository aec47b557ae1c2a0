namespace MailProxy.Proxy.Replies;

/// <summary>A store's refusal, with what <see cref="ReplyTable"/> must know of its circumstances.</summary>
/// <param name="Code">
/// The status and the response code in upper case, such as <c>NO LIMIT</c>, <c>-ERR</c> or <c>550 5.1.1</c>.
/// </param>
internal readonly record struct StoreReply(ReplyStage Stage, string Code, string Text)
{
    /// <summary>What the server has said of itself, or an empty text.</summary>
    public string Greeting { get; init; } = "";

    public StoreRole Role { get; init; } = StoreRole.Mailboxes;

    /// <param name="code">Null or empty if the reply has none.</param>
    public static StoreReply Of(ReplyStage stage, string status, string? code, string text) =>
        new(stage, $"{status} {code?.Split(' ')[0]}".TrimEnd().ToUpperInvariant(), text);

    public static StoreReply Of(ReplyStage stage, SmtpReply reply)
    {
        var code = reply.Code.ToString(CultureInfo.InvariantCulture);
        var status = reply.Lines[^1].Split(' ')[0];
        if (status is not ['4' or '5', '.', _, '.', _, ..])
        {
            return new(stage, code, string.Join(' ', reply.Lines));
        }

        // RFC 2034 4: each line begins with the status.
        var lines = reply.Lines.Select(line => line.StartsWith(status, StringComparison.Ordinal) ? line[status.Length..].TrimStart() : line);
        return new(stage, $"{code} {status}", string.Join(' ', lines));
    }
}

/// <summary>The command that a store has answered.</summary>
[Flags]
internal enum ReplyStage
{
    ImapLogin = 1,
    Pop3Login = 2,
    SieveLogin = 4,
    SmtpLogin = 8,

    /// <summary>POP3's USER, or AUTH without a response: the store has got no secret yet.</summary>
    Pop3Name = 16,
    AnyLogin = ImapLogin | Pop3Login | SieveLogin | SmtpLogin | Pop3Name,

    /// <summary>XCLIENT, or the greeting and EHLO of a store that has been told the client's address.</summary>
    Identity = 32,
    MailFrom = 64,
    RcptTo = 128,

    /// <summary>DATA, BDAT, or the end of the message.</summary>
    Content = 256,
    AnyMail = Identity | MailFrom | RcptTo | Content,
}

/// <summary>What kind of server has answered.</summary>
[Flags]
internal enum StoreRole
{
    /// <summary>An LMTP server, or one for logins. It has no rules about senders.</summary>
    Mailboxes = 1,

    /// <summary>An SMTP server that takes the proxy for the client.</summary>
    UntoldMta = 2,

    /// <summary>An SMTP server that knows the client's address.</summary>
    ToldMta = 4,
    Mta = UntoldMta | ToldMta,
    Any = Mailboxes | Mta,
}
