namespace MailProxy.Store.Engine.Contents;

/// <summary>Hands out a block of a message only after it has compared the block with its checksum.</summary>
/// <param name="stored">Disposing this object disposes it.</param>
/// <param name="checksums">The message's row, from <see cref="ContentChecksums"/>.</param>
internal sealed class CheckedContent(MessageContent stored, byte[] checksums) : MessageContent(stored.Length)
{
    private byte[]? _octets;
    private long _block = -1;

    protected override int ReadAt(long offset, Span<byte> buffer)
    {
        var (block, within) = Math.DivRem(offset, ContentChecksums.BlockOctets);
        var octets = (_octets ??= ArrayPool<byte>.Shared.Rent((int)Math.Min(Length, ContentChecksums.BlockOctets)))
            .AsSpan(0, (int)Math.Min(ContentChecksums.BlockOctets, Length - offset + within));
        if (block != _block)
        {
            (_block, stored.Position) = (-1, offset - within);
            stored.ReadExactly(octets);
            _block = Crc32C.Of(octets) == ContentChecksums.OfBlock(checksums, block)
                ? block : throw new DamagedContentException("Its content does not match its checksum.");
        }

        var count = Math.Min(buffer.Length, octets.Length - (int)within);
        octets.Slice((int)within, count).CopyTo(buffer);
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        if (_octets is not null)
        {
            ArrayPool<byte>.Shared.Return(_octets);
            (_octets, _block) = (null, -1);
        }

        stored.Dispose();
        base.Dispose(disposing);
    }
}
