namespace MailProxy.Store.Engine.Repeats;

/// <summary>
/// Makes and reads the rows of recent deliveries in the database table <c>taken</c>. Each delivery has its own U row, and is also listed in a T row:
/// <code>
/// "U" user NUL digest      = time [awaited name]
/// "T" time user NUL digest = (no value)
/// "T" time NUL random      = several U keys, each after its length
/// </code>
/// A U key finds a message, and T keys find the oldest deliveries. The time has 8 octets: big-endian in keys, and little-endian in values. The octet
/// <c>awaited</c> is 1 if the sender is expected to send the message again. The last field, <c>name</c>, is an <see cref="AttemptNote"/>.
/// </summary>
internal static class RecentDeliveryKeys
{
    public const int DigestOctets = SHA256.HashSizeInBytes;

    private const int TimeOctets = 1 + sizeof(long);
    private const int AttemptStart = sizeof(long) + 1;

    /// <summary>The prefix of all T keys (time, user and digest).</summary>
    public static readonly byte[] Oldest = "T"u8.ToArray();

    /// <summary>The prefix of all U keys (user and digest).</summary>
    public static readonly byte[] DeliveryPrefix = "U"u8.ToArray();

    /// <summary>Returns the prefix of all U keys (user and digest) of this user.</summary>
    public static byte[] OfUser(string user) => Encoding.UTF8.GetBytes($"U{user}\0");

    public static byte[] OfDelivery(string user, ReadOnlySpan<byte> digest) => [.. OfUser(user), .. digest];

    /// <summary>Turns a U key (user and digest) into the T key (time, user and digest) of the same delivery.</summary>
    public static byte[] ByTime(ReadOnlySpan<byte> ofDelivery, long seconds)
    {
        var key = new byte[TimeOctets + ofDelivery.Length - 1];
        key[0] = Oldest[0];
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(1), seconds);
        ofDelivery[1..].CopyTo(key.AsSpan(TimeOctets));
        return key;
    }

    /// <summary>Reads the time from a T key (time, user and digest). Returns false for other keys.</summary>
    public static bool TryReadTime(ReadOnlySpan<byte> key, out long seconds)
    {
        var isByTime = key.Length > TimeOctets && key[0] == Oldest[0];
        seconds = isByTime ? BinaryPrimitives.ReadInt64BigEndian(key[1..]) : 0;
        return isByTime;
    }

    /// <summary>Makes one row that lists several deliveries of the same second. Its key begins with T and that time.</summary>
    public static (byte[] Key, byte[] Value) ListByTime(byte[][] ofDeliveries, long seconds)
    {
        var value = new byte[ofDeliveries.Sum(key => sizeof(ushort) + key.Length)];
        var rest = value.AsSpan();
        foreach (var key in ofDeliveries)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(rest, checked((ushort)key.Length));
            key.CopyTo(rest[sizeof(ushort)..]);
            rest = rest[(sizeof(ushort) + key.Length)..];
        }

        return (ByTime([.. OfUser(""), .. BitConverter.GetBytes(Random.Shared.NextInt64())], seconds), value);
    }

    /// <summary>Takes a row of the time index (a T row). Returns the U key (user and digest) of each delivery that the row lists.</summary>
    public static List<byte[]> OfDeliveries(ReadOnlySpan<byte> byTime, ReadOnlySpan<byte> value)
    {
        List<byte[]> keys = value.IsEmpty ? [[(byte)'U', .. byTime[TimeOctets..]]] : [];
        for (; !value.IsEmpty; value = value[(sizeof(ushort) + keys[^1].Length)..])
        {
            keys.Add(value.Slice(sizeof(ushort), BinaryPrimitives.ReadUInt16LittleEndian(value)).ToArray());
        }

        return keys;
    }

    public static byte[] Value(RecentDelivery copy)
    {
        var value = new byte[copy.IsAwaited || copy.Attempt.Length > 0 ? AttemptStart + copy.Attempt.Length : sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, copy.Seconds);
        if (value.Length > sizeof(long))
        {
            value[sizeof(long)] = copy.IsAwaited ? (byte)1 : (byte)0;
            Encoding.ASCII.GetBytes(copy.Attempt, value.AsSpan(AttemptStart));
        }

        return value;
    }

    public static RecentDelivery ReadValue(ReadOnlySpan<byte> digest, ReadOnlySpan<byte> value) => new(
        digest.ToArray(), ReadTime(value), IsAwaited(value), value.Length > AttemptStart ? Encoding.ASCII.GetString(value[AttemptStart..]) : "");

    public static bool IsAwaited(ReadOnlySpan<byte> value) => value.Length > sizeof(long) && value[sizeof(long)] == 1;

    public static long ReadTime(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadInt64LittleEndian(value);

    /// <summary>True if this value belongs to the given delivery attempt.</summary>
    public static bool IsOf(ReadOnlySpan<byte> value, ReadOnlySpan<byte> attempt) =>
        value.Length > AttemptStart && value[AttemptStart..].StartsWith(attempt)
        && value[(AttemptStart + attempt.Length)..] is [] or [(byte)'/', ..];
}
