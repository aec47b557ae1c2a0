namespace MailProxy.Protocols.ProxyHeader;

/// <summary>
/// Reads the PROXY header that a trusted load balancer sends before the client's data. Version 1 is text: <c>"PROXY" SP ... CRLF</c>. Version 2 is binary and
/// begins with <c>CR LF CR LF NUL CR LF "QUIT" LF</c>.
/// </summary>
public static class ProxyHeaderReader
{
    internal static ReadOnlySpan<byte> Signature => "\r\n\r\n\0\r\nQUIT\n"u8;

    // The length of the shortest text header in octets: "PROXY UNKNOWN" CRLF. A binary header has at least 16 octets.
    private const int ShortestText = 15;

    private static ReadOnlySpan<byte> TextStart => "PROXY "u8;

    /// <param name="buffer">The first octets of the connection.</param>
    /// <param name="end">The position after the header, where the client's own data begins.</param>
    /// <returns>Malformed if the connection does not begin with a valid header. TooLong if the header has over 107 octets (version 1) or 4,096 (version
    /// 2).</returns>
    public static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, out ForwardedConnection? forwarded, out SequencePosition end)
    {
        forwarded = null;
        end = buffer.Start;
        Span<byte> start = stackalloc byte[Signature.Length];
        start = start[..(int)Math.Min(buffer.Length, start.Length)];
        buffer.Slice(0, start.Length).CopyTo(start);
        if (IsBeginning(start, Signature))
        {
            return start.Length < Signature.Length ? ReadStatus.NeedMore : ProxyHeaderVersion2.TryRead(buffer, out forwarded, out end);
        }

        return IsBeginning(start, TextStart) ? ProxyHeaderVersion1.TryRead(buffer, out forwarded, out end) : ReadStatus.Malformed;
    }

    /// <summary>
    /// Call this after <see cref="TryRead"/> has returned NeedMore. Returns how many octets the caller should receive next. The number is at least 1, and never
    /// includes octets that follow the header.
    /// </summary>
    /// <param name="seen">The octets of the header that have arrived.</param>
    public static int Missing(ReadOnlySpan<byte> seen)
    {
        if (seen.Length < ShortestText)
        {
            return ShortestText - seen.Length;
        }

        // A text header does not state its length, so the proxy must receive one octet at a time. A binary header states its length.
        return !IsBeginning(seen, Signature) ? 1
            : seen.Length < ProxyHeaderVersion2.FixedLength ? ProxyHeaderVersion2.FixedLength - seen.Length
            : Math.Max(1, ProxyHeaderVersion2.FixedLength + BinaryPrimitives.ReadUInt16BigEndian(seen[14..]) - seen.Length);
    }

    private static bool IsBeginning(ReadOnlySpan<byte> start, ReadOnlySpan<byte> whole)
    {
        var length = Math.Min(start.Length, whole.Length);
        return start[..length].SequenceEqual(whole[..length]);
    }
}
