namespace MailProxy.Proxy.Relay;

/// <summary>Parses the arguments of MAIL and RCPT. If the arguments are invalid, the result is the reply to the client.</summary>
/// <param name="options">The extensions that clients are offered. Parameters of other extensions are refused.</param>
/// <param name="isSubmission">True if the sender is a user who has logged in.</param>
/// <param name="hostName">
/// This node's host name. It is appended to a sender address that has no domain, such as <c>root</c>. Devices often send their reports from such addresses.
/// </param>
internal sealed class EnvelopeParser(long sizeLimit, RelayOptions options, bool isSubmission, string hostName)
{
    private readonly bool _hasDsn = options.OffersDsn(isSubmission);

    public (RelayEnvelope? Envelope, RelayReply? Refusal) ParseMail(in ReadOnlySequence<byte> argument)
    {
        var status = SmtpPath.TryParseLoosely(argument, SmtpPathKind.Reverse, out var path);
        if (status != ReadStatus.Done)
        {
            return (null, new(501, status == ReadStatus.TooLong ? "5.1.7 The address is too long." : "5.1.7 MAIL takes FROM:<address>."));
        }

        var sender = path!.Address.Length == 0 || path.Address.Contains('@', StringComparison.Ordinal) ? path.Address : $"{path.Address}@{hostName}";
        var envelope = new RelayEnvelope(sender, IsEightBit: false, IsInternational: false, DeclaredSize: null);
        foreach (var (name, value) in path.Parameters)
        {
            var (read, refusal) = Read(envelope, name, value);
            if (read is null)
            {
                return (null, refusal);
            }

            envelope = read;
        }

        if (envelope.DeclaredSize > sizeLimit)
        {
            return (null, new(552, $"5.3.4 The message is larger than {sizeLimit} octets."));
        }

        return path.NeedsUtf8 && !envelope.IsInternational ? (null, new(553, "5.6.7 This address needs SMTPUTF8.")) : (envelope, null);
    }

    public (Recipient? Recipient, RelayReply? Refusal) ParseRecipient(in ReadOnlySequence<byte> argument)
    {
        var status = SmtpPath.TryParseLoosely(argument, SmtpPathKind.Forward, out var path);
        if (status != ReadStatus.Done)
        {
            return (null, new(501, status == ReadStatus.TooLong ? "5.1.3 The address is too long." : "5.1.3 RCPT takes TO:<address>."));
        }

        var recipient = new Recipient(path!.Address);
        foreach (var (name, value) in path.Parameters)
        {
            switch (name)
            {
                case "NOTIFY" when _hasDsn && DsnParameters.Notify(value) is { } notify:
                    recipient.Notify = notify;
                    break;
                case "ORCPT" when _hasDsn && DsnParameters.IsOriginalRecipient(value):
                    recipient.OriginalRecipient = value;
                    break;
                case "NOTIFY" or "ORCPT" when _hasDsn:
                    return (null, NoSuchValue(name));
                default:
                    return (null, NotSupported(name));
            }
        }

        return (recipient, null);
    }

    private (RelayEnvelope? Envelope, RelayReply? Refusal) Read(RelayEnvelope envelope, string name, string value)
    {
        switch (name)
        {
            case "SIZE" when long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var octets):
                return (envelope with { DeclaredSize = octets }, null);
            case "BODY":
                return value.ToUpperInvariant() switch
                {
                    "7BIT" => (envelope, null),
                    "8BITMIME" => (envelope with { IsEightBit = true }, null),
                    "BINARYMIME" when options.OfferBinaryMime => (envelope with { IsBinary = true }, null),
                    _ => (null, NoSuchValue(name)),
                };
            case "SMTPUTF8" when options.OfferSmtpUtf8 && value.Length == 0:
                return (envelope with { IsInternational = true }, null);
            case "RET" when _hasDsn && DsnParameters.Return(value) is { } what:
                return (envelope with { Return = what }, null);
            case "ENVID" when _hasDsn && DsnParameters.IsEnvelopeId(value):
                return (envelope with { EnvelopeId = value }, null);

            // AUTH= names the user who first submitted the message (RFC 4954 5). The proxy ignores AUTH=, because no client is trusted to name this user.
            case "AUTH":
                return (envelope, null);
            case "SIZE":
            case "SMTPUTF8" when options.OfferSmtpUtf8:
            case "RET" or "ENVID" when _hasDsn:
                return (null, NoSuchValue(name));
            default:
                return (null, NotSupported(name));
        }
    }

    private static RelayReply NoSuchValue(string name) => new(501, $"5.5.4 {name} has no such value.");

    private static RelayReply NotSupported(string name) => new(555, $"5.5.4 The parameter {name} is not supported.");
}

/// <param name="Sender">The sender's address without angle brackets, or empty for bounces.</param>
/// <param name="IsEightBit">True if the client gave BODY=8BITMIME (RFC 6152).</param>
/// <param name="IsInternational">True if the client gave SMTPUTF8 (RFC 6531).</param>
/// <param name="DeclaredSize">The message's size in bytes, from SIZE= (RFC 1870), or null if the client did not give it.</param>
internal sealed record RelayEnvelope(string Sender, bool IsEightBit, bool IsInternational, long? DeclaredSize)
{
    /// <summary>True if the client gave BODY=BINARYMIME (RFC 3030 3). The message may then contain any bytes, and only BDAT can carry it.</summary>
    public bool IsBinary { get; init; }

    /// <summary>
    /// The id that this node gives the message. The id appears in the log, in the message's <c>Received:</c> field and in the command XREPEAT.
    /// </summary>
    public string Attempt { get; init; } = "";

    /// <summary>The checked value of RET= (RFC 3461 4.3), or null if the client did not give it.</summary>
    public string? Return { get; init; }

    /// <summary>The checked value of ENVID= (RFC 3461 4.4), as the client wrote it, or null if the client did not give it.</summary>
    public string? EnvelopeId { get; init; }
}
