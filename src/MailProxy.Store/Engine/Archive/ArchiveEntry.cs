namespace MailProxy.Store.Engine.Archive;

/// <summary>
/// An archived message of one user. The entry has up to three rows in the table <c>archive</c>. Each row is shown as key = value:
/// <code>
/// "U" user NUL time link = the message's size. If the message is in the S3 bucket, also its name there
/// "T" time link user     = (no value), to find the oldest messages
/// "W" time link user     = (no value), while it waits for its upload
/// </code>
/// If the upload is refused, "R" takes the place of "W". If the deletion is refused, "K" takes the place of "T".
/// The time is in milliseconds since 1970. Numbers in keys are big-endian.
/// </summary>
/// <param name="Object">
/// The name of the message's object in the S3 bucket. Empty if the store itself holds the content. The content is then found under the number
/// <paramref name="Link"/>.
/// </param>
internal sealed record ArchiveEntry(string User, long Time, ulong Link, long Size = 0, string Object = "")
{
    public const byte ByAge = (byte)'T';
    public const byte Waiting = (byte)'W';
    public const byte UploadRefused = (byte)'R';
    public const byte DeletionRefused = (byte)'K';

    /// <summary>The id that <c>mailproxy store archive</c> shows.</summary>
    public string Id => string.Create(CultureInfo.InvariantCulture, $"{DateTimeOffset.FromUnixTimeMilliseconds(Time):yyyyMMdd-HHmmss}-{Link:x}");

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

    /// <summary>Returns the start key for a scan of the messages that a user received at or after a time.</summary>
    public static byte[] KeyOf(string user, long time) => [(byte)'U', .. Encoding.UTF8.GetBytes(user), 0, .. StoreKeys.Number((ulong)Math.Max(0, time))];

    /// <summary>Parses a row whose key begins with "U" (the rows that are sorted by user).</summary>
    public static ArchiveEntry Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        new ArchiveEntry(Encoding.UTF8.GetString(key[1..^17]), (long)StoreKeys.NumberOf(key[^16..]), StoreKeys.NumberOf(key[^8..])).With(value);

    /// <summary>Parses a key that begins with "T", "W", "R" or "K" (the rows that are sorted by time).</summary>
    public static ArchiveEntry OfTimeKey(ReadOnlySpan<byte> key) =>
        new(Encoding.UTF8.GetString(key[17..]), (long)StoreKeys.NumberOf(key[1..]), StoreKeys.NumberOf(key[9..]));

    public byte[] TimeKey(byte kind) => [kind, .. StoreKeys.Number((ulong)Time), .. StoreKeys.Number(Link), .. Encoding.UTF8.GetBytes(User)];

    public ArchiveEntry With(ReadOnlySpan<byte> value) =>
        this with { Size = BinaryPrimitives.ReadInt64LittleEndian(value), Object = Encoding.UTF8.GetString(value[sizeof(long)..]) };
}
