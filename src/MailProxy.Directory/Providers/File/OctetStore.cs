namespace MailProxy.Directory.Providers.File;

/// <summary>
/// Stores many short texts as octets in a few large arrays, because one object for each text would take more memory. Texts are never deleted.
/// </summary>
internal sealed class OctetStore
{
    // Texts are stored in pages of 1 MB. The first page is small at the beginning and then grows, so that a small users' file takes little memory.
    private const int PageBits = 20;
    private const int PageSize = 1 << PageBits;
    private const int FirstSize = 4096;

    /// <summary>The maximum length of a text in octets. A page must have room for the text and its length.</summary>
    public const int Longest = PageSize - sizeof(int);

    private readonly List<byte[]> _pages = [new byte[FirstSize]];
    private int _used;

    public ReadOnlySpan<byte> this[int position] => Room(position);

    /// <summary>Stores a copy of the text. Returns the position for reading it back.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Add(ReadOnlySpan<byte> octets)
    {
        var size = octets.Length + sizeof(int);
        if (_used + size > PageSize)
        {
            _pages.Add(GC.AllocateUninitializedArray<byte>(PageSize));
            _used = 0;
        }

        var page = _pages[^1];
        if (_used + size > page.Length)
        {
            Array.Resize(ref page, (int)Math.Min(PageSize, System.Numerics.BitOperations.RoundUpToPowerOf2((uint)(_used + size))));
            _pages[^1] = page;
        }

        BinaryPrimitives.WriteInt32LittleEndian(page.AsSpan(_used), octets.Length);
        octets.CopyTo(page.AsSpan(_used + sizeof(int)));
        var position = ((_pages.Count - 1) << PageBits) | _used;
        _used += size;
        return position;
    }

    private Span<byte> Room(int position)
    {
        var page = _pages[position >> PageBits].AsSpan(position & (PageSize - 1));
        return page.Slice(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(page));
    }
}
