using System.Collections;
using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.State;

/// <summary>
/// An immutable list of messages, sorted by UID. The messages are kept in chunks. A change creates a new list, which shares all unchanged chunks with the old
/// one. So sessions need no private copy, and can find changes without looking at every message.
/// </summary>
public sealed class MessageList : IReadOnlyList<MessageEntry>
{
    // The maximum number of messages in a chunk. A change copies only one chunk (16 KiB) and the array of chunks.
    private const int ChunkLength = 256;

    private readonly StoredMessage[][] _chunks;

    // The index of each chunk's first message. No chunk is empty.
    private readonly int[] _starts;

    private MessageList(StoredMessage[][] chunks)
    {
        (_chunks, _starts) = (chunks, new int[chunks.Length]);
        for (var chunk = 0; chunk < chunks.Length; chunk++)
        {
            _starts[chunk] = Length;
            Length += chunks[chunk].Length;
        }
    }

    public static MessageList Empty { get; } = new([]);

    public int Length { get; }

    int IReadOnlyCollection<MessageEntry>.Count => Length;

    public MessageEntry this[int index] => At(index).Entry;

    /// <summary>Returns the index of the first message with this UID or a higher one.</summary>
    public int FirstAtLeast(uint uid)
    {
        var chunk = ChunkOf(uid);
        if (chunk == _chunks.Length)
        {
            return Length;
        }

        var messages = _chunks[chunk];
        int low = 0, high = messages.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = messages[middle].Entry.Uid < uid ? (middle + 1, high) : (low, middle);
        }

        return _starts[chunk] + low;
    }

    /// <summary>Returns the index of the message with this UID, or -1 if there is none.</summary>
    public int IndexOf(uint uid) => FirstAtLeast(uid) is var index && index < Length && At(index).Entry.Uid == uid ? index : -1;

    public IEnumerator<MessageEntry> GetEnumerator()
    {
        foreach (var chunk in _chunks)
        {
            for (var i = 0; i < chunk.Length; i++)
            {
                yield return chunk[i].Entry;
            }
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The list's chunks, for loops that must be fast.</summary>
    internal ReadOnlySpan<StoredMessage[]> Chunks => _chunks;

    internal static MessageList Join(IEnumerable<Builder> parts) => new([.. parts.SelectMany(part => part.Finish())]);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    internal ref readonly StoredMessage At(int index)
    {
        var found = _starts.AsSpan().BinarySearch(index);
        var chunk = found < 0 ? ~found - 1 : found;
        return ref _chunks[chunk][index - _starts[chunk]];
    }

    /// <summary>Adds, replaces and removes messages. Null removes the message with this UID. Applying the same changes again has no effect.</summary>
    /// <param name="changes">The changes, in ascending order of their UIDs.</param>
    internal MessageList With(IEnumerable<KeyValuePair<uint, StoredMessage?>> changes)
    {
        if (changes.TryGetNonEnumeratedCount(out var count) && count == 1
            && changes.First() is { Value: { } added } && ChunkOf(added.Entry.Uid) == _chunks.Length)
        {
            return Append(added);
        }

        List<StoredMessage[]> chunks = new(_chunks.Length + 1);
        var taken = 0;
        using var change = changes.GetEnumerator();
        for (var hasChange = change.MoveNext(); hasChange;)
        {
            var chunk = Math.Min(ChunkOf(change.Current.Key), Math.Max(_chunks.Length - 1, 0));
            chunks.AddRange(_chunks.AsSpan(taken..chunk));
            taken = Math.Min(chunk + 1, _chunks.Length);
            ReadOnlySpan<StoredMessage> rest = _chunks.Length == 0 ? [] : _chunks[chunk];
            var last = taken == _chunks.Length ? uint.MaxValue : rest[^1].Entry.Uid;
            var merged = new Builder();
            for (; hasChange && change.Current.Key <= last; hasChange = change.MoveNext())
            {
                var (uid, message) = change.Current;
                for (; !rest.IsEmpty && rest[0].Entry.Uid <= uid; rest = rest[1..])
                {
                    merged.Add(rest[0].Entry.Uid == uid ? [] : rest[..1]);
                }

                merged.Add(message is { } present ? [present] : []);
            }

            merged.Add(rest);
            chunks.AddRange(merged.Finish());
        }

        chunks.AddRange(_chunks.AsSpan(taken));
        return new([.. chunks]);
    }

    /// <summary>
    /// Adds a message whose UID is higher than all others. The message begins a new chunk. The new chunk then absorbs the chunk before it, unless that chunk is
    /// longer or the result would be too large. This step repeats: chunks of 4, 2 and 1 messages and the new message become one chunk of 8. On average, a
    /// delivery then copies 4 messages instead of 128.
    /// </summary>
    private MessageList Append(in StoredMessage message)
    {
        var (kept, length) = (_chunks.Length, 1);
        for (; kept > 0 && _chunks[kept - 1].Length <= length && _chunks[kept - 1].Length + length <= ChunkLength; kept--)
        {
            length += _chunks[kept - 1].Length;
        }

        var joined = new StoredMessage[length];
        for (var chunk = kept; chunk < _chunks.Length; chunk++)
        {
            _chunks[chunk].CopyTo(joined, _starts[chunk] - _starts[kept]);
        }

        joined[^1] = message;
        return new([.. _chunks.AsSpan(0, kept), joined]);
    }

    /// <summary>Returns the messages that are new, gone or changed in a later list, in ascending order.</summary>
    internal IEnumerable<MessageChange> ChangesTo(MessageList later)
    {
        for (int old = 0, oldAt = 0, now = 0, nowAt = 0; old < _chunks.Length || now < later._chunks.Length;)
        {
            var (before, after) = (_chunks.ElementAtOrDefault(old), later._chunks.ElementAtOrDefault(now));
            if (ReferenceEquals(before, after))
            {
                (old, oldAt, now, nowAt) = (old + 1, 0, now + 1, 0);
                continue;
            }

            var order = before is null ? 1 : after is null ? -1 : before[oldAt].Entry.Uid.CompareTo(after[nowAt].Entry.Uid);
            if (order != 0 || before![oldAt].Entry.ModSeq != after![nowAt].Entry.ModSeq)
            {
                yield return new(
                    order <= 0 ? _starts[old] + oldAt : -1, order >= 0 ? later._starts[now] + nowAt : -1, order < 0 ? before![oldAt] : after![nowAt]);
            }

            (old, oldAt) = order > 0 ? (old, oldAt) : oldAt + 1 == before!.Length ? (old + 1, 0) : (old, oldAt + 1);
            (now, nowAt) = order < 0 ? (now, nowAt) : nowAt + 1 == after!.Length ? (now + 1, 0) : (now, nowAt + 1);
        }
    }

    // Returns the first chunk whose last UID is at least the given one.
    private int ChunkOf(uint uid)
    {
        int low = 0, high = _chunks.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _chunks[middle][^1].Entry.Uid < uid ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Collects messages that come in ascending order.</summary>
    internal sealed class Builder
    {
        private readonly List<StoredMessage[]> _full = [];
        private StoredMessage[] _open = [];
        private int _used;

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public void Add(params ReadOnlySpan<StoredMessage> messages)
        {
            while (!messages.IsEmpty)
            {
                if (_open.Length == 0 && _full.Count > 0)
                {
                    // The chunks of a large mailbox are pinned, because the garbage collector would otherwise copy each of them twice.
                    _open = GC.AllocateArray<StoredMessage>(ChunkLength, pinned: _full.Count >= ChunkLength);
                }
                else if (_used == _open.Length)
                {
                    Array.Resize(ref _open, Math.Min(ChunkLength, Math.Max(_used + messages.Length, 4 * _used)));
                }

                var count = Math.Min(messages.Length, _open.Length - _used);
                messages[..count].CopyTo(_open.AsSpan(_used));
                messages = messages[count..];
                _used += count;
                if (_used == ChunkLength)
                {
                    _full.Add(_open);
                    (_open, _used) = ([], 0);
                }
            }
        }

        public IEnumerable<StoredMessage[]> Finish() => _used == 0 ? _full : _full.Append(_used == _open.Length ? _open : _open[.._used]);
    }
}

/// <summary>A difference between two lists of messages.</summary>
/// <param name="Before">The message's index in the earlier list, or -1 if the message is new.</param>
/// <param name="After">The message's index in the later list, or -1 if the message is gone.</param>
/// <param name="Message">The message from the later list, or from the earlier list if the message is gone.</param>
internal readonly record struct MessageChange(int Before, int After, StoredMessage Message);
