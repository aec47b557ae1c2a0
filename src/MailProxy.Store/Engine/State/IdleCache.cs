namespace MailProxy.Store.Engine.State;

/// <summary>
/// Keeps items in memory while they are in use. Items that are not in use stay in memory up to a limit. Beyond the limit, the item that has been idle longest
/// is unloaded first.
/// </summary>
/// <param name="limit">The maximum total size of all idle items.</param>
internal abstract class IdleCache<T>(long limit)
    where T : IdleCache<T>.Item
{
    private readonly LinkedList<T> _idle = new();
    private long _idleSize;

    /// <summary>The lock for the list of idle items, and for the number of uses of each item.</summary>
    protected Lock Gate { get; } = new();

    /// <summary>
    /// Keeps an item in memory until <see cref="Release"/> is called. Each call of <see cref="Retain"/> needs its own call of <see cref="Release"/>.
    /// </summary>
    public void Retain(T item)
    {
        lock (Gate)
        {
            item.Uses++;
            RemoveIdle(item);
        }
    }

    public void Release(T item)
    {
        lock (Gate)
        {
            if (--item.Uses > 0)
            {
                return;
            }

            item.Idle = _idle.AddLast(item);
            item.IdleSize = SizeOf(item);
            _idleSize += item.IdleSize;
            while (_idleSize > limit && _idle.First?.Value is { } oldest)
            {
                RemoveIdle(oldest);
                Unload(oldest);
            }
        }
    }

    /// <summary>Returns the size of an idle item, which counts toward the limit.</summary>
    protected abstract int SizeOf(T item);

    /// <summary>Removes an idle item from memory. The caller must have locked <see cref="Gate"/>.</summary>
    protected abstract void Unload(T item);

    /// <summary>Takes an item off the list of idle items, if it is there. The caller must have locked <see cref="Gate"/>.</summary>
    protected void RemoveIdle(T item)
    {
        if (item.Idle is { } node)
        {
            _idle.Remove(node);
            _idleSize -= item.IdleSize;
            item.Idle = null;
        }
    }

    /// <summary>The cache's data about an item, protected by the lock <see cref="Gate"/>.</summary>
    internal abstract class Item
    {
        public int Uses { get; set; }

        public LinkedListNode<T>? Idle { get; set; }

        public int IdleSize { get; set; }
    }
}
