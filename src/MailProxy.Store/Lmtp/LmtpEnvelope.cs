using MailProxy.Store.Sieve;

namespace MailProxy.Store.Lmtp;

/// <summary>Sender and recipients of a transaction.</summary>
internal sealed class LmtpEnvelope
{
    private readonly bool _isInternational;
    private Dictionary<string, string>? _originals;

    private LmtpEnvelope(SmtpPath path)
    {
        Sender = path.Address;
        Attempt = path.Parameters.GetValueOrDefault(Xrepeat.Name, "");
        _isInternational = path.Parameters.ContainsKey("SMTPUTF8");
    }

    /// <summary>The reverse-path without brackets, which is empty for delivery reports.</summary>
    public string Sender { get; }

    /// <summary>The proxy's id for this delivery attempt (XREPEAT), or an empty string.</summary>
    public string Attempt { get; }

    /// <summary>
    /// The recipients' canonical names, one for each accepted RCPT. A recipient with two RCPT commands is in the list twice, because each RCPT gets its own
    /// reply.
    /// </summary>
    public List<string> Recipients { get; } = [];

    public FilterEnvelope ForFilters => new(Sender, _originals);

    /// <summary>Reads the argument of MAIL. Returns null if the command is refused.</summary>
    public static LmtpEnvelope? TryBegin(in ReadOnlySequence<byte> argument, long sizeLimit, out LmtpReply reply)
    {
        var status = SmtpPath.TryParse(argument, SmtpPathKind.Reverse, out var path);
        reply = status switch
        {
            ReadStatus.Done => CheckParameters(path!, sizeLimit),
            ReadStatus.TooLong => new(501, "5.1.7 The address is too long."),
            _ => new(501, "5.1.7 MAIL takes FROM:<address>."),
        };
        return reply.IsPositive ? new(path!) : null;
    }

    /// <summary>Reads the argument of RCPT.</summary>
    public LmtpReply Add(in ReadOnlySequence<byte> argument, int recipientLimit, IStoreEngine engine)
    {
        var status = SmtpPath.TryParse(argument, SmtpPathKind.Forward, out var path);
        if (status != ReadStatus.Done)
        {
            return new(501, status == ReadStatus.TooLong ? "5.1.3 The address is too long." : "5.1.3 RCPT takes TO:<address>.");
        }

        if (path!.Parameters.Count > 0 && path.Parameters.Keys.FirstOrDefault(name => name != "ORCPT") is { } unknown)
        {
            // RCPT has no other parameters here, because the server does not offer DSN.
            return new(555, $"5.5.4 The parameter {unknown} is not supported.");
        }

        if (path.NeedsUtf8 && !_isInternational)
        {
            return new(553, "5.6.7 This address needs SMTPUTF8.");
        }

        if (!CanonicalUser.TryParse(path.Address, out var user))
        {
            return new(553, "5.1.3 The recipient must be local@domain.");
        }

        if (Recipients.Count >= recipientLimit)
        {
            return new(452, "4.5.3 Too many recipients.");
        }

        try
        {
            engine.MustServe(user);
        }
        catch (StoreFaultException fault)
        {
            return LmtpMessage.Describe(fault);
        }

        // An ORCPT without a usable address is ignored, because it is no reason to bounce a message.
        if (path.Parameters.TryGetValue("ORCPT", out var value) && !Recipients.Contains(user) && Xorcpt.AddressOf(value) is { } original
            && SieveAddress.TryRead(original) is not null)
        {
            (_originals ??= new(StringComparer.Ordinal))[user] = original;
        }

        Recipients.Add(user);
        return new(250, "2.1.5 OK");
    }

    private static LmtpReply CheckParameters(SmtpPath path, long sizeLimit)
    {
        foreach (var (name, value) in path.Parameters)
        {
            var refusal = name switch
            {
                "SIZE" => CheckSize(value, sizeLimit),
                "BODY" => value.ToUpperInvariant() is "7BIT" or "8BITMIME" ? null : new(501, "5.5.4 BODY must be 7BIT or 8BITMIME."),
                Xrepeat.Name => Xrepeat.IsAttempt(value) ? null : new(501, "5.5.4 XREPEAT has an invalid value."),
                "SMTPUTF8" => value.Length == 0 ? null : new LmtpReply(501, "5.5.4 SMTPUTF8 takes no value."),
                _ => new(555, $"5.5.4 The parameter {name} is not supported."),
            };
            if (refusal is not null)
            {
                return refusal;
            }
        }

        return path.NeedsUtf8 && !path.Parameters.ContainsKey("SMTPUTF8") ? new(553, "5.6.7 This address needs SMTPUTF8.") : new(250, "2.1.0 OK");
    }

    private static LmtpReply? CheckSize(string value, long sizeLimit)
    {
        // SIZE can have 20 digits (RFC 1870 5). Such a number can be too large for a long.
        if (value.Length is 0 or > 20 || value.AsSpan().ContainsAnyExceptInRange('0', '9'))
        {
            return new(501, "5.5.4 SIZE must be a number of octets.");
        }

        return !long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var size) || size > sizeLimit
            ? LmtpMessage.TooLarge(sizeLimit) : null;
    }
}

/// <summary>A reply with its enhanced status code (RFC 2034, RFC 3463).</summary>
internal sealed record LmtpReply(int Code, string Text)
{
    /// <summary>True for 2xx and 3xx.</summary>
    public bool IsPositive => Code < 400;
}
