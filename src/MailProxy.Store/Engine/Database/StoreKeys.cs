namespace MailProxy.Store.Engine.Database;

/// <summary>
/// Makes and reads database keys. Numbers in keys are big-endian, so that keys sort by number. Each field of this class is the key of one row that holds a
/// number. The layout's version is a uint32, and all other numbers are uint64.
/// </summary>
internal static class StoreKeys
{
    /// <summary>The key of the layout's version.</summary>
    public static readonly byte[] Layout = "layout"u8.ToArray();

    /// <summary>The key of the number that the next new hard link gets.</summary>
    public static readonly byte[] NextLink = "next-link"u8.ToArray();

    /// <summary>
    /// After a crash, the store searches for links that the database has not recorded. This key's value is the link number at which the search begins. If the
    /// database lacks this key, use the value of <see cref="NextLink"/>.
    /// </summary>
    public static readonly byte[] OpenLink = "open-link"u8.ToArray();

    /// <summary>The key of the id that the next new mailbox gets.</summary>
    public static readonly byte[] NextMailbox = "next-mailbox"u8.ToArray();

    /// <summary>This key's value is the sequence number of the last commit group that was written.</summary>
    public static readonly byte[] LastGroup = "last-group"u8.ToArray();

    /// <summary>The key of the greatest UIDVALIDITY used so far.</summary>
    public static readonly byte[] LastUidValidity = "last-uidvalidity"u8.ToArray();

    /// <summary>The key of the number that the next new blob gets.</summary>
    public static readonly byte[] NextBlob = "next-blob"u8.ToArray();

    /// <summary>The key of a <see cref="Heap.HeapPosition"/>. All batches before this position in the heap have been applied to the database.</summary>
    public static readonly byte[] HeapEnd = "heap-end"u8.ToArray();

    /// <summary>
    /// This key exists after the store's first attempt to write all Maildirs. From then on, every user without a Maildir is listed in the table
    /// <c>unwritten</c>.
    /// </summary>
    public static readonly byte[] HasMaildirs = "has-maildirs"u8.ToArray();

    /// <summary>The key of the store's id: a random number that is created when the store is first copied. All copies of the store have the same id.</summary>
    public static readonly byte[] StoreId = "store-id"u8.ToArray();

    /// <summary>The key of the <see cref="Engine.Identity.StoreIdentity"/>, as JSON.</summary>
    public static readonly byte[] Identity = "identity"u8.ToArray();

    /// <summary>This key exists while this store is being filled as a copy of another store, and some mail has not arrived yet.</summary>
    public static readonly byte[] Incomplete = "incomplete"u8.ToArray();

    /// <summary>
    /// The key of a counter for two store nodes that share tables in PostgreSQL. The counter increases each time a node takes over the tables.
    /// </summary>
    public static readonly byte[] Term = "term"u8.ToArray();

    /// <summary>The key of the terms of a pair's <see cref="Copies.History"/>, as JSON.</summary>
    public static readonly byte[] Terms = "terms"u8.ToArray();

    /// <summary>The key of two numbers: the position of a pair's <see cref="Copies.History"/>, and the Unix time at which it was reached.</summary>
    public static readonly byte[] Position = "position"u8.ToArray();

    /// <summary>The key of a <see cref="Setback"/>, as JSON. It exists until the mailboxes have skipped the numbers that may have been used.</summary>
    public static readonly byte[] Setback = "setback"u8.ToArray();

    /// <summary>The key of the <see cref="SkippedNumbers"/>, as JSON.</summary>
    public static readonly byte[] Skipped = "skipped"u8.ToArray();

    /// <summary>Returns the value of a row that holds a number.</summary>
    public static byte[] ValueOf(ulong number)
    {
        var value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, number);
        return value;
    }

    /// <summary>
    /// Returns the key of a mailbox name: <c>user NUL name</c>. If <paramref name="name"/> is empty, returns the prefix that all keys of this user have in
    /// common.
    /// </summary>
    public static byte[] Name(string user, string name) => Encoding.UTF8.GetBytes($"{user}\0{name}");

    public static string NameOf(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key[(key.IndexOf((byte)0) + 1)..]);

    public static string UserOf(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key[..key.IndexOf((byte)0)]);

    /// <summary>Returns a key that sorts after all mailbox names of this user, and before those of the next user.</summary>
    public static byte[] BehindUser(string user) => [.. Encoding.UTF8.GetBytes(user), 1];

    /// <summary>Returns the first key that sorts after all keys with this prefix, or null if there is none.</summary>
    public static byte[]? Behind(ReadOnlySpan<byte> prefix)
    {
        var behind = prefix.TrimEnd(byte.MaxValue).ToArray();
        if (behind.Length == 0)
        {
            return null;
        }

        behind[^1]++;
        return behind;
    }

    /// <summary>Returns the key for a mailbox id or a link number.</summary>
    public static byte[] Number(ulong number)
    {
        var key = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(key, number);
        return key;
    }

    public static ulong NumberOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt64BigEndian(key);

    /// <summary>Returns a message's key, which consists of the mailbox's id and the UID.</summary>
    public static byte[] Message(ulong mailbox, uint uid)
    {
        var key = new byte[sizeof(ulong) + sizeof(uint)];
        BinaryPrimitives.WriteUInt64BigEndian(key, mailbox);
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(sizeof(ulong)), uid);
        return key;
    }

    public static uint UidOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key[sizeof(ulong)..]);

    public static byte[] Garbage(Garbage garbage)
    {
        var key = new byte[1 + sizeof(ulong)];
        key[0] = (byte)garbage.Kind;
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(1), garbage.Id);
        return key;
    }

    public static Garbage GarbageOf(ReadOnlySpan<byte> key) => new((GarbageKind)key[0], BinaryPrimitives.ReadUInt64BigEndian(key[1..]));
}

/// <summary>A hard link or a mailbox that must be removed, because nothing refers to it.</summary>
internal readonly record struct Garbage(GarbageKind Kind, ulong Id);

/// <summary>The first octet of a key in the garbage table.</summary>
internal enum GarbageKind : byte
{
    Link = (byte)'L',

    /// <summary>A deleted mailbox with its remaining messages.</summary>
    Mailbox = (byte)'M',
}
