using System.Buffers;
using MailProxy.Protocols.Imap;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>A word, a string or a list in an IMAP data response (RFC 9051 4).</summary>
/// <param name="Text">One character for each octet. Empty for a list.</param>
internal sealed record ImapData(string Text, IReadOnlyList<ImapData> Items)
{
    // The lists of LIST, STATUS, FETCH and NAMESPACE are nested at most four deep.
    private const int MaxDepth = 8;

    private static readonly SearchValues<byte> WordOctets = SearchValues.Create([.. Enumerable.Range(0x21, 0xDF).Select(n => (byte)n).Except("()"u8.ToArray())]);

    /// <summary>Reads a whole response, with its literals and without the last CRLF, as one list. Returns null if it is malformed.</summary>
    public static ImapData? Parse(ReadOnlySpan<byte> response)
    {
        var reader = new ImapArgumentReader(response);
        return ReadList(ref reader, 0) is { } list && reader.AtEnd ? list : null;
    }

    public bool Is(string word) => Text.Equals(word, StringComparison.OrdinalIgnoreCase);

    public bool Has(string word) => Items.Any(item => item.Is(word));

    /// <summary>In a list of names and values, returns the value of this name.</summary>
    public ImapData? ItemOf(string name)
    {
        for (var i = 0; i + 1 < Items.Count; i += 2)
        {
            if (Items[i].Is(name))
            {
                return Items[i + 1];
            }
        }

        return null;
    }

    public string? ValueOf(string name) => ItemOf(name)?.Text;

    /// <exception cref="MoveException">The list lacks this name.</exception>
    public uint NumberOf(string name) => uint.TryParse(ValueOf(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new MoveException($"the store's answer lacks {name}");

    private static ImapData? ReadList(ref ImapArgumentReader reader, int depth)
    {
        var items = new List<ImapData>();
        for (reader.TryReadSpace(); !reader.AtEnd && !reader.IsNext((byte)')'); reader.TryReadSpace())
        {
            if (ReadItem(ref reader, depth) is not { } item)
            {
                return null;
            }

            items.Add(item);
        }

        return new ImapData("", items);
    }

    private static ImapData? ReadItem(ref ImapArgumentReader reader, int depth)
    {
        if (reader.TryRead((byte)'('))
        {
            return depth < MaxDepth && ReadList(ref reader, depth + 1) is { } list && reader.TryRead((byte)')') ? list : null;
        }

        // RFC 3516 4.3: Dovecot sends some annotations as a literal8.
        var ahead = reader;
        if (ahead.TryRead((byte)'~') && ahead.IsNext((byte)'{'))
        {
            reader = ahead;
        }

        if (reader.IsNext((byte)'"') || reader.IsNext((byte)'{'))
        {
            return reader.TryReadString(out var octets) ? new ImapData(Encoding.Latin1.GetString(octets), []) : null;
        }

        return reader.TryReadWhile(WordOctets, out var word) ? new ImapData(Encoding.Latin1.GetString(word), []) : null;
    }
}
