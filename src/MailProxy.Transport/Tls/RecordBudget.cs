namespace MailProxy.Transport.Tls;

// record = type (1 octet), version (2), length (2), and so many octets (RFC 8446 5.1)

/// <summary>
/// Limits the TLS records of a peer that bring no data: key updates, tickets, empty records, warnings and attempts to
/// renegotiate. They cost work, but no limit of a protocol sees them. TLS 1.3 hides a record's type, so all records
/// are counted, and those that gave data are taken off.
/// </summary>
internal struct RecordBudget
{
    public const string Exceeded = "it sent too many TLS records without data";

    private const int HeaderOctets = 5;
    private const int Most = 256;

    // A peer may cut its handshake into records of one octet.
    private const int MostInHandshake = 16 * 1024;

    // Time and data earn further records, so a long or busy session can change its keys as often as it has reason to.
    private const int EarnedPerSecond = 10;
    private const int OctetsThatEarnOne = 256;

    private long _earnedAt;
    private int _spent;
    private int _unexplained;
    private ushort _bodyLeft;
    private byte _headerSeen;
    private bool _isEstablished;

    public bool IsExceeded { get; private set; }

    public void EndHandshake() => (_isEstablished, _spent, _unexplained) = (true, 0, 0);

    /// <summary>Counts the records that end in these encrypted octets.</summary>
    public void Received(ReadOnlySpan<byte> octets)
    {
        while (!octets.IsEmpty)
        {
            if (_headerSeen < HeaderOctets)
            {
                // The length's two octets push the earlier ones out.
                _bodyLeft = unchecked((ushort)((_bodyLeft << 8) | octets[0]));
                _headerSeen++;
                octets = octets[1..];
            }
            else
            {
                var taken = Math.Min(_bodyLeft, octets.Length);
                _bodyLeft -= (ushort)taken;
                octets = octets[taken..];
            }

            if (_headerSeen == HeaderOctets && _bodyLeft == 0)
            {
                _headerSeen = 0;
                _unexplained++;
            }
        }
    }

    /// <summary>Notes decrypted data, which came in at most so many records. Each call earns one record.</summary>
    public void Delivered(int octets, int records)
    {
        if (octets > 0)
        {
            _unexplained = Math.Max(0, _unexplained - records);
            _spent = Math.Max(-_unexplained, _spent - 1 - (octets / OctetsThatEarnOne));
        }
    }

    /// <summary>Returns false if the connection must end. Call this when all whole records have been decrypted.</summary>
    public bool MayReceive(TimeProvider time)
    {
        _spent = Math.Max(0, _spent + _unexplained);
        _unexplained = 0;
        if (_spent <= Most / 2)
        {
            // Ordinary sessions never get further, and need no clock.
            _earnedAt = 0;
            return !IsExceeded;
        }

        var now = time.GetTimestamp();
        var earned = _earnedAt == 0 ? 0 : (int)Math.Min(Most, time.GetElapsedTime(_earnedAt, now).TotalSeconds * EarnedPerSecond);
        if (_earnedAt == 0 || earned > 0)
        {
            _earnedAt = now;
            _spent = Math.Max(0, _spent - earned);
        }

        IsExceeded |= _spent > (_isEstablished ? Most : MostInHandshake);
        return !IsExceeded;
    }
}
