namespace MailProxy.Proxy.Attempts;

/// <summary>
/// Keeps 32 bits for each of millions of hashes, in 8 bytes each. A row that is full and cannot grow forgets its oldest entry. Thread-safe, and only
/// changes take the lock.
/// </summary>
/// <param name="mostColumns">A power of two from 4 on. The table takes at most as many MiB.</param>
internal sealed class SuccessTable(int mostColumns)
{
    /// <summary>The number of positions, as <see cref="Recent"/> names them.</summary>
    public const int Size = Rows * LeastColumns;

    public const int MostEntries = Rows * WidestRow;

    private const int Rows = 1 << 17;
    private const int LeastColumns = 4;
    private const int WidestRow = 128;

    // Pages are made and widened when that is needed, so a small site does not pay for a large one.
    private const int PageRows = 1 << 7;

    // An entry has the upper 26 bits of its key, the day of its last success in 6 bits, and its value.
    private const ulong KeyBits = 0xFFFF_FFC0_0000_0000;
    private const ulong DayBits = 0x0000_003F_0000_0000;
    private const int Days = 64;

    private readonly Lock _gate = new();
    private readonly ulong[]?[] _pages = new ulong[Rows / PageRows][];
    private long _changes;

    /// <summary>The day that changes are marked with, counted from any beginning.</summary>
    public int Today { get; set; }

    public long Changes => Volatile.Read(ref _changes);

    public static SuccessTable For(long? memory) =>
        new((int)Math.Clamp(1L << (int)long.Log2((memory ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes) >> 26), LeastColumns, WidestRow));

    /// <summary>Returns 0 for an unknown key.</summary>
    public uint Get(ulong key) => (uint)EntryOf(key);

    public void Set(ulong key, uint bits, uint cleared = 0)
    {
        var known = EntryOf(key);
        if (known == Changed(key, known, bits, cleared))
        {
            return;
        }

        lock (_gate)
        {
            var row = MakeRow((int)(key % Rows), needsRoom: EntryOf(key) == 0);
            var column = 0;
            while (column < row.Length - 1 && row[column] != 0 && !Matches(row[column], key))
            {
                column++;
            }

            var entry = Changed(key, Matches(row[column], key) ? row[column] : 0, bits, cleared);

            // From the end, so that a reader who comes from the front misses none of the others.
            for (; column > 0 && !Matches(row[column], key); column--)
            {
                Volatile.Write(ref row[column], row[column - 1]);
            }

            Volatile.Write(ref row[column], entry);
            _changes++;
        }
    }

    /// <summary>
    /// Returns the entries of the last days, with their positions. Older ones stay at this age, or they would seem new when the count
    /// of days begins again.
    /// </summary>
    public IEnumerable<(int Index, ulong Entry)> Recent(int days)
    {
        foreach (var (number, page) in _pages.Index())
        {
            for (var i = 0; i < page?.Length; i++)
            {
                var entry = Volatile.Read(ref page[i]);
                if (entry != 0 && AgeOf(entry) < days)
                {
                    yield return (((number * PageRows) + (i / (page.Length / PageRows))) * LeastColumns, entry);
                }
                else if (entry != 0)
                {
                    Interlocked.CompareExchange(ref page[i], (entry & ~DayBits) | MarkOf(Today - days), entry);
                }
            }
        }
    }

    /// <summary>Takes an entry of <see cref="Recent"/>. Call this before any other use.</summary>
    public void Restore(int index, ulong entry)
    {
        var row = MakeRow(index / LeastColumns, needsRoom: true);
        if (row.IndexOf(0UL) is >= 0 and var free)
        {
            row[free] = entry;
        }
    }

    private static Span<ulong> RowOf(ulong[] page, int row) => page.AsSpan((row & (PageRows - 1)) * (page.Length / PageRows), page.Length / PageRows);

    private static bool Matches(ulong entry, ulong key) => ((entry ^ key) & KeyBits) == 0;

    private static ulong MarkOf(int day) => (ulong)(day & (Days - 1)) << 32;

    private int AgeOf(ulong entry) => (Today - (int)((entry & DayBits) >> 32)) & (Days - 1);

    private ulong Changed(ulong key, ulong entry, uint bits, uint cleared) =>
        (key & KeyBits) | MarkOf(Today) | ((uint)entry & ~cleared) | bits;

    private Span<ulong> MakeRow(int row, bool needsRoom)
    {
        var page = _pages[row / PageRows] ??= new ulong[PageRows * LeastColumns];
        if (!needsRoom || RowOf(page, row)[^1] == 0 || page.Length / PageRows >= mostColumns)
        {
            return RowOf(page, row);
        }

        var wider = new ulong[2 * page.Length];
        for (var other = 0; other < PageRows; other++)
        {
            RowOf(page, other).CopyTo(RowOf(wider, other));
        }

        Volatile.Write(ref _pages[row / PageRows], wider);
        return RowOf(wider, row);
    }

    private ulong EntryOf(ulong key)
    {
        var row = (int)(key % Rows);
        if (_pages[row / PageRows] is not { } page)
        {
            return 0;
        }

        foreach (ref var slot in RowOf(page, row))
        {
            var entry = Volatile.Read(ref slot);
            if (Matches(entry, key))
            {
                return entry;
            }
        }

        return 0;
    }
}
