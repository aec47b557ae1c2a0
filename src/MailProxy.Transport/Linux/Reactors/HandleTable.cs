namespace MailProxy.Transport.Linux.Reactors;

/// <summary>
/// Finds event targets by number. epoll and io_uring return the number with each event. The lower half of the number is an index, and the upper half is a
/// generation counter for that index. So an event for a descriptor that has just been closed finds no target, even if its index is in use again.
/// </summary>
internal sealed class HandleTable
{
    private const int FirstCapacity = 64;

    private readonly Stack<int> _free = new();
    private Slot[] _slots = new Slot[FirstCapacity];
    private int _used;
    private int _count;

    public int Count => Volatile.Read(ref _count);

    /// <summary>All targets. The list is a copy, because a target may leave the table while a caller reads the list.</summary>
    public IReadOnlyList<EventTarget> Targets => [.. _slots.Select(slot => slot.Target).OfType<EventTarget>()];

    public ulong Add(EventTarget target)
    {
        if (!_free.TryPop(out var index))
        {
            index = _used++;
            if (index == _slots.Length)
            {
                Array.Resize(ref _slots, index * 2);
            }
        }

        _count++;
        ref var slot = ref _slots[index];
        slot.Target = target;
        return ((ulong)slot.Generation << 32) | (uint)index;
    }

    /// <summary>Removes a target, so that its index can be used again. A second call for the same target does nothing.</summary>
    public void Remove(ulong number)
    {
        if (Find(number) is null)
        {
            return;
        }

        var index = (int)(uint)number;
        _count--;
        ref var slot = ref _slots[index];
        slot.Target = null;
        slot.Generation++;
        _free.Push(index);
    }

    public EventTarget? Find(ulong number)
    {
        ref readonly var slot = ref _slots[(int)(uint)number];
        return slot.Generation == (uint)(number >> 32) ? slot.Target : null;
    }

    // The two fields are stored together, because each event needs both.
    private struct Slot
    {
        public EventTarget? Target;
        public uint Generation;
    }
}
