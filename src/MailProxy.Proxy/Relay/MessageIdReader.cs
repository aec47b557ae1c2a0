namespace MailProxy.Proxy.Relay;

/// <summary>Finds the first <c>Message-ID:</c> field of a message (RFC 5322 3.6.4). The message may come in pieces of any size.</summary>
internal sealed class MessageIdReader
{
    // Real ids have less than 200 octets. The rest of a longer field is ignored.
    private const int Longest = 320;

    private readonly byte[] _field = new byte[Longest];
    private int _length;
    private bool _isAtLineStart = true;
    private bool _isOver;

    /// <summary>The id without angle brackets; empty if the message has none.</summary>
    public string Id
    {
        get
        {
            var value = IsWanted ? _field.AsSpan((_field.AsSpan().IndexOf((byte)':') + 1).._length) : [];
            value = value[(value.IndexOf((byte)'<') + 1)..];
            return Encoding.UTF8.GetString(value.IndexOf((byte)'>') is >= 0 and var end ? value[..end] : value).Trim();
        }
    }

    private static ReadOnlySpan<byte> Name => "message-id"u8;

    // Blanks before the colon are obsolete, but valid (RFC 5322 4.5).
    private bool IsWanted => _length > Name.Length && Ascii.EqualsIgnoreCase(_field.AsSpan(0, Name.Length), Name)
        && _field.AsSpan(Name.Length.._length).TrimStart(" \t"u8) is [(byte)':', ..];

    public void Read(ReadOnlySpan<byte> octets)
    {
        while (!_isOver && !octets.IsEmpty)
        {
            // A line that begins with a blank continues its field, and an empty line ends the header.
            if (_isAtLineStart && octets[0] is not ((byte)' ' or (byte)'\t'))
            {
                if (_isOver = IsWanted || octets[0] is (byte)'\r' or (byte)'\n')
                {
                    return;
                }

                _length = 0;
            }

            var end = octets.IndexOf((byte)'\n');
            foreach (var octet in end < 0 ? octets : octets[..end])
            {
                if (octet != '\r' && _length < Longest)
                {
                    _field[_length++] = octet;
                }
            }

            _isAtLineStart = end >= 0;
            octets = end < 0 ? [] : octets[(end + 1)..];
        }
    }
}
