namespace MailProxy.Store.Engine.Archive;

/// <summary>
/// A message that one user got. It has up to three rows in the table <c>archive</c>:
/// <code>
/// "U" user NUL time link = size, and the name of its object if it is in the bucket
/// "T" time link user     = (no value), to find the oldest messages
/// "W" time link user     = (no value), while it waits for its upload
/// </code>
/// The time is in milliseconds since 1970. Numbers in keys are big-endian.
/// </summary>
/// <param name="Object">The name in the bucket, or an empty string if the content is at the link.</param>
internal sealed record ArchiveEntry(string User, long Time, ulong Link, long Size = 0, string Object = "")
{
    public const byte ByAge = (byte)'T';
    public const byte Waiting = (byte)'W';

    public byte[] UserKey => [.. KeyOf(User, Time), .. StoreKeys.Number(Link)];

    public byte[] Value
    {
        get
        {
            byte[] value = [.. new byte[sizeof(long)], .. Encoding.UTF8.GetBytes(Object)];
            BinaryPrimitives.WriteInt64LittleEndian(value, Size);
            return value;
        }
    }

    /// <summary>Returns the key at which a user's messages from a time on begin.</summary>
    public static byte[] KeyOf(string user, long time) => [(byte)'U', .. Encoding.UTF8.GetBytes(user), 0, .. StoreKeys.Number((ulong)Math.Max(0, time))];

    /// <summary>Reads a row with a U key.</summary>
    public static ArchiveEntry Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        new ArchiveEntry(Encoding.UTF8.GetString(key[1..^17]), (long)StoreKeys.NumberOf(key[^16..]), StoreKeys.NumberOf(key[^8..])).With(value);

    /// <summary>Reads a T key or a W key.</summary>
    public static ArchiveEntry OfTimeKey(ReadOnlySpan<byte> key) =>
        new(Encoding.UTF8.GetString(key[17..]), (long)StoreKeys.NumberOf(key[1..]), StoreKeys.NumberOf(key[9..]));

    public byte[] TimeKey(byte kind) => [kind, .. StoreKeys.Number((ulong)Time), .. StoreKeys.Number(Link), .. Encoding.UTF8.GetBytes(User)];

    public ArchiveEntry With(ReadOnlySpan<byte> value) =>
        this with { Size = BinaryPrimitives.ReadInt64LittleEndian(value), Object = Encoding.UTF8.GetString(value[sizeof(long)..]) };
}
