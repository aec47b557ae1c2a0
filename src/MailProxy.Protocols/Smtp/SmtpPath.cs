namespace MailProxy.Protocols.Smtp;

/// <summary>
/// The argument of MAIL or RCPT (RFC 5321 4.1.2, 4.1.1.2, 4.1.1.3; RFC 6531 3.3 for UTF-8):
/// <code>
/// reverse = "FROM:" ("&lt;&gt;" / path) *(SP param)      forward = "TO:" ("&lt;Postmaster&gt;" / path) *(SP param)
/// path    = "&lt;" [ "@" domain *(",@" domain) ":" ] local "@" (domain / "[" literal "]") "&gt;"
/// local   = atom *("." atom) / quoted                param   = keyword ["=" value]
/// </code>
/// </summary>
/// <param name="Address">
/// <c>local@domain</c> as written, but without source routes and unnecessary quotes. The address is empty for &lt;>. The special recipient <c>Postmaster</c>,
/// in upper or lower case, comes without a domain.
/// </param>
/// <param name="Parameters">The values of the parameters by keyword. Keywords are in upper case. A value is empty if the client gave only the keyword.</param>
public sealed record SmtpPath(string Address, IReadOnlyDictionary<string, string> Parameters)
{
    /// <summary>True if the address is not ASCII. An address that is not ASCII is valid only if MAIL has the parameter SMTPUTF8 (RFC 6531 3.4).</summary>
    public bool NeedsUtf8 => !Ascii.IsValid(Address);

    /// <summary>Parses what follows <c>MAIL </c> or <c>RCPT </c>. The result is TooLong if a part is over a limit of RFC 5321 4.5.3.1.</summary>
    public static ReadStatus TryParse(in ReadOnlySequence<byte> argument, SmtpPathKind kind, out SmtpPath? path) =>
        TryParse(argument.IsSingleSegment ? argument.FirstSpan : argument.ToArray(), kind, isLoose: false, out path);

    /// <summary>
    /// Parses valid paths, and also the invalid paths that Postfix accepts. Devices and scripts send such paths. Brackets may be missing or doubled, and dots
    /// may be anywhere in the local part. Spaces, comments or quotes may be around the parts. The domain may end in a dot or be missing. Control characters are
    /// never accepted. The resulting <see cref="Address"/> is always valid.
    /// </summary>
    public static ReadStatus TryParseLoosely(in ReadOnlySequence<byte> argument, SmtpPathKind kind, out SmtpPath? path)
    {
        var status = TryParse(argument, kind, out path);
        if (status == ReadStatus.Done)
        {
            return status;
        }

        var text = argument.ToArray();
        text.AsSpan().Replace((byte)'\t', (byte)' ');
        return TryParse(text.AsSpan().Trim((byte)' '), kind, isLoose: true, out path);
    }

    private static ReadStatus TryParse(ReadOnlySpan<byte> argument, SmtpPathKind kind, bool isLoose, out SmtpPath? path)
    {
        path = null;
        var reader = new SmtpPathReader(argument);
        if (!reader.TryReadKeyword(kind == SmtpPathKind.Reverse ? "FROM:"u8 : "TO:"u8))
        {
            return ReadStatus.Malformed;
        }

        string address;
        var status = isLoose ? reader.TryReadLoosePath(kind, out address) : reader.TryReadPath(kind, out address);
        if (status != ReadStatus.Done)
        {
            return status;
        }

        if (!reader.TryReadParameters(out var parameters))
        {
            return ReadStatus.Malformed;
        }

        path = new(address, parameters);
        return ReadStatus.Done;
    }

    /// <summary>
    /// Checks an address <c>local@domain</c> that comes from a SASL identity or a file. The grammar and the limits are those of a recipient in RCPT.
    /// <paramref name="address"/> is returned without unnecessary quotes.
    /// </summary>
    public static ReadStatus TryParseMailbox(ReadOnlySpan<byte> mailbox, out string address) => SmtpPathReader.TryReadMailbox(mailbox, out address);
}

public enum SmtpPathKind
{
    /// <summary>The path of MAIL, after <c>FROM:</c>; it may be empty (<c>&lt;&gt;</c>).</summary>
    Reverse,

    /// <summary>The path of RCPT, after <c>TO:</c>; it may be <c>&lt;Postmaster&gt;</c>.</summary>
    Forward,
}
