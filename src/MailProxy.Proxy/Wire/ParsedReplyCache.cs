namespace MailProxy.Proxy.Wire;

/// <summary>
/// Caches the parsed form of replies from stores. Stores send the same greetings and login replies all day, and comparing bytes is much faster than parsing
/// them. A parsed reply must be immutable, and must depend only on its own bytes. Replies after login rarely repeat, so the cache is not used for them.
/// </summary>
internal sealed class ParsedReplyCache<T>
    where T : class
{
    // The number of replies that are kept, which is enough for the greetings and answers of several stores. If two replies hash to the same slot, both are
    // parsed each time.
    private const int Slots = 64;
    private const int LongestKept = 2_048;

    private readonly WireParser<T> _grammar;
    private readonly Known?[] _known = new Known?[Slots];

    // A reply is kept only if it comes twice in a row. Replies that never repeat, e.g. because they contain the time, are not kept.
    private readonly int[] _seen = new int[Slots];

    public ParsedReplyCache(WireParser<T> grammar)
    {
        _grammar = grammar;
        Parser = TryRead;
    }

    public WireParser<T> Parser { get; }

    private ReadStatus TryRead(in ReadOnlySequence<byte> buffer, out T? value, out SequencePosition end)
    {
        var octets = buffer.FirstSpan;
        var line = octets.IndexOf((byte)'\n');
        if (line < 0)
        {
            return _grammar(buffer, out value, out end);
        }

        var hash = HashOf(octets[..line]);
        var slot = (uint)hash % Slots;
        if (Volatile.Read(ref _known[slot]) is { } known && octets.StartsWith(known.Octets))
        {
            value = known.Value;
            end = buffer.GetPosition(known.Octets.Length);
            return ReadStatus.Done;
        }

        var status = _grammar(buffer, out value, out end);
        if (status == ReadStatus.Done && value is not null)
        {
            Remember(slot, hash, octets, buffer.Slice(0, end).Length, value);
        }

        return status;
    }

    private static int HashOf(ReadOnlySpan<byte> line)
    {
        var hash = default(HashCode);
        hash.AddBytes(line);
        return hash.ToHashCode();
    }

    private void Remember(uint slot, int hash, ReadOnlySpan<byte> octets, long length, T value)
    {
        // If two threads write at the same time, one entry is lost, which does no harm.
        if (Interlocked.Exchange(ref _seen[slot], hash) == hash && length <= octets.Length && length <= LongestKept)
        {
            Volatile.Write(ref _known[slot], new Known(octets[..(int)length].ToArray(), value));
        }
    }

    private sealed record Known(byte[] Octets, T Value);
}
