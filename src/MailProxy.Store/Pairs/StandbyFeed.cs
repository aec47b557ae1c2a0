namespace MailProxy.Store.Pairs;

/// <summary>
/// Sends each commit group to the standby while the serving node writes it too. While a standby is required, no client gets an answer before both nodes have
/// the group. If the standby is gone, the committer waits until <see cref="Release"/> or <see cref="GiveUp"/> is called.
/// </summary>
internal sealed class StandbyFeed(TimeProvider time) : ICommitWatcher
{
    // A disk that needs longer for a group counts as dead, although its node still sends heartbeats.
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(15);

    // A standby that catches up may be so many groups behind. Without a limit, a slower standby would never get there.
    private const ulong MaxLag = 16;

    private readonly object _gate = new();
    private PairWire? _wire;
    private ulong _sent;
    private ulong _written;
    private bool _isRequired;
    private bool _isGivenUp;
    private long _writingSince;

    /// <summary>False if this node's own disk hangs, so that the standby should take over.</summary>
    public bool IsWell => Interlocked.Read(ref _writingSince) is var since && (since == 0 || time.GetElapsedTime(since) < Stall);

    /// <summary>Sends all later groups to a standby. Call this on the committer's thread.</summary>
    public void Attach(PairWire wire) => Change(() => (_wire, _written) = (wire, _sent));

    public void NoteWritten(ulong group) => Change(() => _written = group);

    /// <summary>From now on, each group waits for the standby. Returns when the standby has all earlier groups, or false if its connection has ended.</summary>
    public bool Require(PairWire wire)
    {
        lock (_gate)
        {
            _isRequired = true;
            for (var last = _sent; _written < last && !wire.IsClosed;)
            {
                Monitor.Wait(_gate, TimeSpan.FromMilliseconds(100));
            }

            return !wire.IsClosed;
        }
    }

    /// <summary>The book lists no standby any more, so this node may go on alone.</summary>
    public void Release() => Change(() => (_wire, _isRequired) = (null, false));

    /// <summary>This node must not answer any more clients without the standby.</summary>
    public void GiveUp() => Change(() => (_isRequired, _isGivenUp) = (true, true));

    public void Writing(CommitGroup group, ReadOnlyMemory<byte> rows)
    {
        PairWire? wire;
        ulong number;
        lock (_gate)
        {
            (wire, number) = (_wire, ++_sent);
        }

        // The links and the group are one unit: contents that the standby has asked for must not come between them.
        wire?.Send(PairFrame.Heartbeat, writer =>
        {
            Dictionary<MessageDraft, ulong> drafts = [];
            foreach (var link in group.Links.Where(link => !link.IsAbandoned))
            {
                using var content = link.Draft is { } draft && drafts.TryAdd(draft, link.Number) ? draft.OpenContent() : null;
                WriteLink(writer, link.Number, content, link.Draft is null ? link.Source : drafts[link.Draft]);
            }

            writer.Write((byte)PairFrame.Group);
            writer.Write(number);
            PairWire.Write(writer, rows.Span);
        });
        Interlocked.Exchange(ref _writingSince, time.GetTimestamp());
    }

    public void Written(CommitGroup group, bool isWritten)
    {
        Interlocked.Exchange(ref _writingSince, 0);
        lock (_gate)
        {
            if (!isWritten)
            {
                // The standby has a group that this node has refused. If the standby is required, it is the better node now.
                if (_isRequired)
                {
                    throw Stop("This node could not write a change, so its standby takes over.");
                }

                _wire?.Dispose();
            }

            while (_isRequired ? _written < _sent && group.MustBeDurable : _wire is not null && _written + MaxLag < _sent)
            {
                if (_isGivenUp)
                {
                    throw Stop("This node no longer serves the store.");
                }

                if (!Monitor.Wait(_gate, Stall))
                {
                    _wire?.Dispose();
                }
            }
        }
    }

    /// <summary>Writes a frame with a link's content, or with the link that has the same content.</summary>
    public static void WriteLink(BinaryWriter writer, ulong link, Stream? content, ulong source)
    {
        writer.Write((byte)(content is null ? PairFrame.Copy : PairFrame.Content));
        writer.Write(link);
        writer.Write(content is null ? source : (ulong)content.Length);
        using var buffer = MemoryPool<byte>.Shared.Rent(64 * 1024);
        while (content?.Read(buffer.Memory.Span) is > 0 and var read)
        {
            writer.Write(buffer.Memory.Span[..read]);
        }
    }

    private static DatabaseException Stop(string reason) => new(reason, null, DatabaseFault.Unknown);

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();
            Monitor.PulseAll(_gate);
        }
    }
}
