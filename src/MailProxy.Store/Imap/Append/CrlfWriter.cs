namespace MailProxy.Store.Imap.Append;

/// <summary>
/// Writes a message into a draft and turns bare line feeds into CRLF (RFC 5322 2.3). Clients that append files from Unix send bare line feeds, which POP3
/// clients and other servers do not accept.
/// </summary>
internal sealed class CrlfWriter(IMessageDraft draft)
{
    private static readonly byte[] LineEnd = "\r\n"u8.ToArray();

    private bool _isBehindReturn;

    /// <summary>Writes the next octets. A CRLF may be split between two calls.</summary>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> octets, CancellationToken cancellationToken)
    {
        while (FindBareLineFeed(octets.Span) is >= 0 and var lineFeed)
        {
            if (lineFeed > 0)
            {
                await draft.WriteAsync(octets[..lineFeed], cancellationToken);
            }

            await draft.WriteAsync(LineEnd, cancellationToken);
            octets = octets[(lineFeed + 1)..];
            _isBehindReturn = false;
        }

        if (!octets.IsEmpty)
        {
            await draft.WriteAsync(octets, cancellationToken);
            _isBehindReturn = octets.Span[^1] == '\r';
        }
    }

    /// <summary>Writes ranges of a message.</summary>
    public async ValueTask CopyAsync(Stream content, IEnumerable<OctetRange> ranges, CancellationToken cancellationToken)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(16_384);
        foreach (var range in ranges)
        {
            if (range.IsBlankLine)
            {
                await WriteAsync(LineEnd.AsMemory((int)range.Offset + LineEnd.Length, (int)range.Length), cancellationToken);
                continue;
            }

            content.Position = range.Offset;
            for (var left = range.Length; left > 0; left -= buffer.Memory.Length)
            {
                var some = buffer.Memory[..(int)Math.Min(left, buffer.Memory.Length)];
                await content.ReadExactlyAsync(some, cancellationToken);
                await WriteAsync(some, cancellationToken);
            }
        }
    }

    private int FindBareLineFeed(ReadOnlySpan<byte> octets)
    {
        for (var from = 0; octets[from..].IndexOf((byte)'\n') is >= 0 and var next; from += next + 1)
        {
            var at = from + next;
            if (at == 0 ? !_isBehindReturn : octets[at - 1] != '\r')
            {
                return at;
            }
        }

        return -1;
    }
}
