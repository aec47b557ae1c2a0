namespace MailProxy.Store.Engine.Disk;

/// <summary>
/// Gives each new hard link a number, in order and without reuse. A number is <em>open</em> while the link's file exists but no database batch refers to it.
/// When the store starts after a crash, it checks all links, beginning at the lowest open number.
/// </summary>
internal sealed class LinkNumbers(ulong next)
{
    private readonly Lock _gate = new();
    private readonly SortedSet<ulong> _open = [];

    /// <summary>The next number and the lowest open number. If no number is open, both values are the next number.</summary>
    public (ulong Next, ulong LowestOpen) Bounds
    {
        get
        {
            lock (_gate)
            {
                return (next, _open.Count == 0 ? next : _open.Min);
            }
        }
    }

    /// <summary>Takes a number for a link that is made and recorded together with the current group of changes.</summary>
    /// <exception cref="StoreFaultException">All link numbers have been used.</exception>
    public ulong Take()
    {
        lock (_gate)
        {
            return next < LinkName.Limit ? next++ : throw new StoreFaultException("All link numbers have been used.");
        }
    }

    /// <summary>
    /// Takes a number for a link whose file is made now, but recorded in the database later. The number counts as open until <see cref="Close"/> is called.
    /// </summary>
    /// <exception cref="StoreFaultException">All link numbers have been used.</exception>
    public ulong Open()
    {
        lock (_gate)
        {
            var number = Take();
            _open.Add(number);
            return number;
        }
    }

    /// <summary>Closes a number. Call this when a database batch has recorded the link, or when the link's file was deleted.</summary>
    public void Close(ulong number)
    {
        lock (_gate)
        {
            _open.Remove(number);
        }
    }
}
