namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Finds the header of a literal at the end of a line: <c>"{" 1*19DIGIT ["+"] "}" [CR] LF</c> (RFC 9051 4.3, RFC 7888). The line may end in a bare LF, because
/// servers accept that. The header may arrive in pieces. Between two pieces, the caller keeps two values: the scanner's state (one octet) and the literal's
/// size.
/// </summary>
internal static class LiteralHeaderScanner
{
    /// <summary>The state while no part of a header has been read.</summary>
    public const byte None = 0;

    /// <summary>
    /// The line has ended in <c>{n}</c>. After {n} a client waits for <c>+</c> before it sends the literal, but a server sends the literal at once.
    /// </summary>
    public const byte Synchronizing = 30;

    /// <summary>The line has ended in <c>{n+}</c>, so the literal follows at once.</summary>
    public const byte NonSynchronizing = 31;

    // After "{" the state is 1. Each digit that follows adds 1 to the state.
    private const byte Open = 1;
    private const byte MaxDigits = 19;
    private const byte Plus = 24;
    private const byte Closed = 25;
    private const byte ClosedPlus = 26;
    private const byte ClosedCr = 27;
    private const byte ClosedPlusCr = 28;

    // The length of the longest valid header in octets, with its CRLF. If a line is longer than this, only its last octets need to be read.
    private const int Longest = 1 + MaxDigits + 4;

    /// <summary>Reads octets up to the end of the line. Returns the number of octets up to and including the LF, or 0 if the line has not ended.</summary>
    public static int Read(ReadOnlySpan<byte> octets, ref byte state, ref ulong number)
    {
        var length = octets.IndexOf((byte)'\n') + 1;
        var line = length == 0 ? octets : octets[..length];
        if (line.Length > Longest)
        {
            state = None;
            line = line[^Longest..];
        }

        foreach (var octet in line)
        {
            state = Next(octet, state, ref number);
        }

        return length;
    }

    private static byte Next(byte octet, byte state, ref ulong number)
    {
        switch (octet)
        {
            case (byte)'{':
                number = 0;
                return Open;
            case >= (byte)'0' and <= (byte)'9' when state is >= Open and < Open + MaxDigits:
                number = (number * 10) + (octet - (ulong)'0');
                return (byte)(state + 1);
            case (byte)'+' when state is > Open and <= Open + MaxDigits:
                return Plus;
            case (byte)'}' when state is > Open and <= Open + MaxDigits:
                return Closed;
            case (byte)'}' when state == Plus:
                return ClosedPlus;
            case (byte)'\r' when state == Closed:
                return ClosedCr;
            case (byte)'\r' when state == ClosedPlus:
                return ClosedPlusCr;
            case (byte)'\n' when state is Closed or ClosedCr:
                return Synchronizing;
            case (byte)'\n' when state is ClosedPlus or ClosedPlusCr:
                return NonSynchronizing;
            default:
                return None;
        }
    }
}
