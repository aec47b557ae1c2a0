namespace MailProxy.Protocols.ProxyHeader;

/// <summary>
/// Reads the text form of the PROXY header (proxy-protocol.txt 2.1):
/// <c>"PROXY" SP ("TCP4" / "TCP6") SP source SP destination SP source-port SP destination-port CRLF</c>, or <c>"PROXY UNKNOWN" *OCTET CRLF</c>.
/// </summary>
internal static class ProxyHeaderVersion1
{
    // The maximum length of the header in octets, with its CRLF (proxy-protocol.txt 2.1).
    private const int LineLimit = 107;

    public static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, out ForwardedConnection? forwarded, out SequencePosition end)
    {
        forwarded = null;
        var status = LineReader.TryReadLine(buffer, LineLimit, out var line, out end);
        if (status != ReadStatus.Done)
        {
            return status;
        }

        var words = Encoding.Latin1.GetString(line).Split(' ');
        forwarded = words[1] switch
        {
            "TCP4" => Parse(words, AddressFamily.InterNetwork),
            "TCP6" => Parse(words, AddressFamily.InterNetworkV6),
            // Receivers must ignore the rest of an UNKNOWN header.
            "UNKNOWN" => new ForwardedConnection(),
            _ => null,
        };
        return forwarded is null ? ReadStatus.Malformed : ReadStatus.Done;
    }

    // TCP4 or TCP6 names the family of the client's address. The destination may have the other family: a TCP4 header can have an IPv6 destination. This
    // happens when nginx runs behind another load balancer, because nginx then sends its own address as the destination.
    private static ForwardedConnection? Parse(string[] words, AddressFamily family) =>
        words.Length == 6
        && TryReadAddress(words[2], family, out var source)
        && (TryReadAddress(words[3], AddressFamily.InterNetwork, out var destination)
            || TryReadAddress(words[3], AddressFamily.InterNetworkV6, out destination))
        && TryReadPort(words[4], out var sourcePort) && TryReadPort(words[5], out var destinationPort)
            ? new ForwardedConnection { Source = new(source, sourcePort), Destination = new(destination, destinationPort) }
            : null;

    private static bool TryReadAddress(string text, AddressFamily family, out IPAddress address) =>
        family == AddressFamily.InterNetwork ? AddressText.TryParseIPv4(text, out address) : AddressText.TryParseIPv6(text, out address);

    private static bool TryReadPort(string text, out int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port <= IPEndPoint.MaxPort
        && (text.Length == 1 || text[0] != '0');
}
