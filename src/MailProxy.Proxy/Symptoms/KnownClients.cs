namespace MailProxy.Proxy.Symptoms;

/// <summary>
/// The clients that have succeeded, as hashes in a table of 4 MB. When it is full, new clients replace old ones. Thread-safe without
/// a lock: if two threads write at once, one client is unknown until its next success.
/// </summary>
internal sealed class KnownClients
{
    private const int Rows = 1 << 18;
    private const ulong HashBits = 0xFFFF_FFFF_0000_0000;

    // Two entries in each row, the newer one first. Each has the upper half of its key, and the bits of its users.
    private readonly ulong[] _entries = new ulong[2 * Rows];

    /// <summary>The finalizer of SplitMix64, which spreads each bit of its input over the whole result.</summary>
    public static ulong KeyOf(ulong parent, ulong part)
    {
        var key = (parent * 0x9E37_79B9_7F4A_7C15) + part;
        key = (key ^ (key >> 30)) * 0xBF58_476D_1CE4_E5B9;
        key = (key ^ (key >> 27)) * 0x94D0_49BB_1331_11EB;
        return key ^ (key >> 31);
    }

    /// <summary>FNV-1a without the case of ASCII letters. The string's own hash differs in each process, and so would the verdicts.</summary>
    public static int HashOf(string name)
    {
        var hash = 0x811C_9DC5;
        foreach (var character in name)
        {
            hash = (hash ^ (character | 0x20U)) * 0x0100_0193;
        }

        return (int)(hash ^ (hash >> 16));
    }

    /// <summary>Returns the users who have succeeded with this key (<see cref="UserSet"/>), or 0 if there are none.</summary>
    public uint UsersOf(ulong key) => IndexOf(key) is >= 0 and var index ? (uint)_entries[index] : 0;

    /// <summary>Returns true if the key was known.</summary>
    public bool Add(ulong key, uint user)
    {
        var index = IndexOf(key);
        if (index >= 0)
        {
            _entries[index] |= user;
            return true;
        }

        var row = RowOf(key);
        _entries[row + 1] = _entries[row];
        _entries[row] = (key & HashBits) | user;
        return false;
    }

    private static int RowOf(ulong key) => 2 * (int)(key % Rows);

    private int IndexOf(ulong key)
    {
        var row = RowOf(key);
        if (((_entries[row] ^ key) & HashBits) == 0)
        {
            return row;
        }

        return ((_entries[row + 1] ^ key) & HashBits) == 0 ? row + 1 : -1;
    }
}
