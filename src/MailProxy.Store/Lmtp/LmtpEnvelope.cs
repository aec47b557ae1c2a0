namespace MailProxy.Store.Lmtp;

/// <summary>Sender and recipients of a transaction.</summary>
internal sealed class LmtpEnvelope
{
    // Groups that overlap name their members several times. So a transaction may have this many times more RCPTs than users.
    private const int AddressFactor = 20;

    private readonly bool _isInternational;
    private readonly Dictionary<string, List<string>> _originals = new(StringComparer.Ordinal);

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

    public int UserCount => _originals.Count;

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

        var original = OriginalOf(path, user);
        var addresses = _originals.GetValueOrDefault(user) ?? [];
        var isKnown = addresses.Contains(original);
        var isFurtherAddress = addresses.Count > 0 && !isKnown;
        if (Recipients.Count >= (isFurtherAddress ? (long)recipientLimit * AddressFactor : recipientLimit))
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

        if (!isKnown)
        {
            addresses.Add(original);
        }

        _originals[user] = addresses;
        Recipients.Add(user);
        return new(250, "2.1.5 OK");
    }

    /// <summary>Takes back the last RCPT, which must be the first for its user.</summary>
    public void RemoveLast()
    {
        _originals.Remove(Recipients[^1]);
        Recipients.RemoveAt(Recipients.Count - 1);
    }

    // An ORCPT without an address is ignored, because it is no reason to bounce a message.
    private static string OriginalOf(SmtpPath path, string user) =>
        path.Parameters.TryGetValue("ORCPT", out var value) && Xorcpt.AddressOf(value) is { } original && original != user ? original : "";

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
