using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>Writes and reads database values (docs/store-layout.md). Numbers in values are little-endian.</summary>
internal static class StoreRecords
{
    private const int MailboxLength = 13;
    private const int CountersLengthWithFloors = 44;
    private const int CountersLength = 32;
    private const int CountersLengthWithoutUsage = 16;
    private const int CountersLengthWithoutRecent = 12;
    private const int MessageFixedLength = 38;
    private const int MaxKeywordOctets = ushort.MaxValue;

    public static byte[] Write(MailboxRecord mailbox)
    {
        var value = new byte[MailboxLength];
        BinaryPrimitives.WriteUInt64LittleEndian(value, mailbox.Id);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(8), mailbox.UidValidity);
        value[12] = (byte)mailbox.SpecialUse;
        return value;
    }

    public static MailboxRecord ReadMailbox(ReadOnlySpan<byte> value) => new(
        BinaryPrimitives.ReadUInt64LittleEndian(value),
        BinaryPrimitives.ReadUInt32LittleEndian(value[8..]),
        (SpecialUse)value[12]);

    public static byte[] Write(MailboxCounters counters)
    {
        // A floor that UIDNEXT has reached still shows which UIDs were skipped.
        var hasFloors = counters.UidFloor > counters.UidNext || counters.ModSeqFloor > 0 || counters is { UidFloor: > 0, Usage: not null };
        var value = new byte[hasFloors ? CountersLengthWithFloors : counters.Usage is null ? CountersLengthWithoutUsage : CountersLength];
        if (hasFloors)
        {
            _ = counters.Usage ?? throw new InvalidOperationException("A mailbox with floors must have been counted.");
            BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(32), counters.UidFloor);
            BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(36), counters.ModSeqFloor);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(value, counters.UidNext);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(4), counters.HighestModSeq);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(12), counters.FirstRecent);
        if (counters.Usage is { } usage)
        {
            BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(16), usage.Messages);
            BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(24), usage.Octets);
        }

        return value;
    }

    public static MailboxCounters ReadCounters(ReadOnlySpan<byte> value)
    {
        var uidNext = BinaryPrimitives.ReadUInt32LittleEndian(value);

        // Old versions wrote a shorter record without FirstRecent. If FirstRecent is missing, no message counts as \Recent.
        return new(
            uidNext,
            BinaryPrimitives.ReadUInt64LittleEndian(value[4..]),
            value.Length == CountersLengthWithoutRecent ? uidNext : BinaryPrimitives.ReadUInt32LittleEndian(value[12..]),
            value.Length < CountersLength
                ? null : new(BinaryPrimitives.ReadInt64LittleEndian(value[16..]), BinaryPrimitives.ReadInt64LittleEndian(value[24..])),
            value.Length < CountersLengthWithFloors ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(value[32..]),
            value.Length < CountersLengthWithFloors ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(value[36..]));
    }

    public static byte[] Write(in StoredMessage message)
    {
        var entry = message.Entry;
        var length = MessageFixedLength + entry.Keywords.Sum(keyword => 2 + Encoding.UTF8.GetByteCount(keyword));
        var value = new byte[entry.Saved == 0 ? length : length + sizeof(uint)];
        Span<byte> rest = value;
        BinaryPrimitives.WriteUInt64LittleEndian(rest, message.Link);
        BinaryPrimitives.WriteUInt64LittleEndian(rest[8..], entry.ModSeq);
        BinaryPrimitives.WriteInt64LittleEndian(rest[16..], entry.Size);
        BinaryPrimitives.WriteInt64LittleEndian(rest[24..], entry.InternalDate.UtcTicks);
        BinaryPrimitives.WriteInt16LittleEndian(rest[32..], (short)entry.InternalDate.TotalOffsetMinutes);
        BinaryPrimitives.WriteUInt16LittleEndian(rest[34..], (ushort)entry.Flags);
        BinaryPrimitives.WriteUInt16LittleEndian(rest[36..], (ushort)entry.Keywords.Length);
        rest = rest[MessageFixedLength..];
        foreach (var keyword in entry.Keywords)
        {
            var octets = Encoding.UTF8.GetBytes(keyword, rest[2..]);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(octets, MaxKeywordOctets);
            BinaryPrimitives.WriteUInt16LittleEndian(rest, (ushort)octets);
            rest = rest[(2 + octets)..];
        }

        _ = BinaryPrimitives.TryWriteUInt32LittleEndian(rest, entry.Saved);
        return value;
    }

    /// <summary>Reads only the size of a message, so that the sizes of many messages can be added up quickly.</summary>
    public static long ReadSize(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadInt64LittleEndian(value[16..]);

    /// <summary>Reads only the INTERNALDATE of a message, in UTC.</summary>
    public static DateTimeOffset ReadDate(ReadOnlySpan<byte> value) => new(BinaryPrimitives.ReadInt64LittleEndian(value[24..]), TimeSpan.Zero);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static StoredMessage ReadMessage(uint uid, ReadOnlySpan<byte> value, ulong modSeqFloor = 0)
    {
        var offset = TimeSpan.FromMinutes(BinaryPrimitives.ReadInt16LittleEndian(value[32..]));
        var date = ReadDate(value).ToOffset(offset);
        int count = BinaryPrimitives.ReadUInt16LittleEndian(value[36..]);
        var rest = value[MessageFixedLength..];
        var keywords = count == 0 ? [] : ReadKeywords(ref rest, count);
        return new(
            new MessageEntry(
                uid,
                Math.Max(modSeqFloor, BinaryPrimitives.ReadUInt64LittleEndian(value[8..])),
                (MessageFlags)BinaryPrimitives.ReadUInt16LittleEndian(value[34..]),
                keywords,
                date,
                BinaryPrimitives.ReadInt64LittleEndian(value[16..]),
                BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var saved) ? saved : 0),
            BinaryPrimitives.ReadUInt64LittleEndian(value));
    }

    private static ImmutableArray<string> ReadKeywords(ref ReadOnlySpan<byte> rest, int count)
    {
        var keywords = new string[count];
        for (var i = 0; i < count; i++)
        {
            int octets = BinaryPrimitives.ReadUInt16LittleEndian(rest);
            keywords[i] = Encoding.UTF8.GetString(rest.Slice(2, octets));
            rest = rest[(2 + octets)..];
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(keywords);
    }
}

/// <summary>The database's record of a mailbox name.</summary>
/// <param name="Id">The mailbox's id, with which the keys of its messages begin. For a \Noselect name, the id is 0.</param>
/// <param name="UidValidity">The mailbox's UIDVALIDITY, which no other mailbox of this store has.</param>
internal sealed record MailboxRecord(ulong Id, uint UidValidity, SpecialUse SpecialUse);

/// <param name="Entry">The message's data for IMAP and POP3.</param>
/// <param name="Link">The number of the message's hard link. MOVE keeps the link, and COPY makes a new one.</param>
internal readonly record struct StoredMessage(MessageEntry Entry, ulong Link);
