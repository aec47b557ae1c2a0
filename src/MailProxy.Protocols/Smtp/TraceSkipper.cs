namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Skips the trace fields at the beginning of a message (RFC 5321 4.4), and <c>Delivered-To</c>, which Postfix and Dovecot write. The message may arrive in
/// pieces. A field may be folded, so a line that begins with a space or a tab continues the field above it:
/// <code>
/// trace = *( ( "Received" / "Return-Path" / "Delivered-To" ) ":" *( any octet but LF ) LF *( ( SP / HTAB ) *( any octet but LF ) LF ) )
/// </code>
/// The rest of the message begins with the first line that belongs to no trace field. Names may be in any case.
/// </summary>
public sealed class TraceSkipper
{
    private const int LongestName = 12;

    private readonly byte[] _name = new byte[LongestName];
    private int _held;
    private State _state = State.LineStart;
    private bool _hasField;

    private enum State
    {
        LineStart,

        /// <summary>A field's name is being read. The name's octets are held back until it is clear whether the field is a trace field.</summary>
        Name,

        Trace,

        /// <summary>The trace fields are over, and nothing more is skipped.</summary>
        Rest,
    }

    /// <summary>
    /// Returns the part of the octets that follows the trace fields. <paramref name="held"/> receives octets that earlier calls held back. The caller must
    /// write those before the returned octets.
    /// </summary>
    public ReadOnlySpan<byte> Take(ReadOnlySpan<byte> octets, out ReadOnlySpan<byte> held)
    {
        held = [];
        var at = 0;
        while (_state != State.Rest && at < octets.Length)
        {
            switch (_state)
            {
                case State.Trace:
                    var end = octets[at..].IndexOf((byte)'\n');
                    at = end < 0 ? octets.Length : at + end + 1;
                    _state = end < 0 ? State.Trace : State.LineStart;
                    break;
                case State.LineStart:
                    // A folded line belongs to the field above it. The first line of a message has no field above it.
                    _state = _hasField && octets[at] is (byte)' ' or (byte)'\t' ? State.Trace : State.Name;
                    break;
                default:
                    at += TakeName(octets[at]);
                    break;
            }
        }

        if (_state == State.Rest)
        {
            held = _name.AsSpan(0, _held);
            _held = 0;
        }

        return octets[at..];
    }

    /// <summary>Ends the message. Returns the octets that were held back, which belong to no trace field.</summary>
    public ReadOnlySpan<byte> End()
    {
        _state = State.Rest;
        return _name.AsSpan(0, _held);
    }

    // Reads an octet of a field's name. Returns 1 if the octet was read. Returns 0 if the field is not a trace field and must not be skipped.
    private int TakeName(byte octet)
    {
        if (octet == ':' && IsTrace(_name.AsSpan(0, _held)))
        {
            (_held, _hasField, _state) = (0, true, State.Trace);
            return 1;
        }

        if (_held == LongestName || !(char.IsAsciiLetter((char)octet) || octet == '-'))
        {
            _state = State.Rest;
            return 0;
        }

        _name[_held++] = octet;
        return 1;
    }

    private static bool IsTrace(ReadOnlySpan<byte> name) =>
        Ascii.EqualsIgnoreCase(name, "received"u8) || Ascii.EqualsIgnoreCase(name, "return-path"u8)
        || Ascii.EqualsIgnoreCase(name, "delivered-to"u8);
}
