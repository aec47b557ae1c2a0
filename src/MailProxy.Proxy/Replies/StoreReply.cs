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
