namespace MailProxy.Store.Pairs;

/// <summary>
/// Sends each commit group to the standby, in parallel with the local write. Once the standby has caught up (<see cref="Require"/>), no client gets an answer
/// until both nodes have the group. If that standby is lost, the committer waits until <see cref="Release"/> or <see cref="GiveUp"/> is called.
/// </summary>
internal sealed class StandbyFeed(TimeProvider time) : ICommitWatcher
{
    // The timeout for writing one commit group. A slower disk counts as dead, even if its node still sends heartbeats.
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(15);

    // The maximum number of commit groups by which a standby may lag while it catches up. Beyond that, the committer waits. Otherwise, a slower standby would
    // never catch up.
    private const ulong MaxLag = 16;

    private readonly object _gate = new();
    private PairWire? _wire;
    private ulong _sent;
    private ulong _written;
    private bool _isRequired;
    private bool _isGivenUp;
    private long _writingSince;

    /// <summary>False if this node's own disk hangs. The standby should then take over.</summary>
    public bool IsWell => Interlocked.Read(ref _writingSince) is var since && (since == 0 || time.GetElapsedTime(since) < Stall);

    /// <summary>Sends all later commit groups to a standby. Call this on the committer's thread.</summary>
    public void Attach(PairWire wire) => Change(() => (_wire, _written) = (wire, _sent));

    public void NoteWritten(ulong group) => Change(() => _written = group);

    /// <summary>
    /// Makes every later commit group wait for the standby. Blocks until the standby has all earlier groups. Returns false if the connection has ended.
    /// </summary>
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

    /// <summary>Lets this node continue alone. Call this when the pair's record lists no standby.</summary>
    public void Release() => Change(() => (_wire, _isRequired) = (null, false));

    /// <summary>Makes commits fail instead of waiting for the standby. Call this when this node must not continue alone.</summary>
    public void GiveUp() => Change(() => (_isRequired, _isGivenUp) = (true, true));

    public void Writing(CommitGroup group, ReadOnlyMemory<byte> rows)
    {
        PairWire? wire;
        ulong number;
        lock (_gate)
        {
            (wire, number) = (_wire, ++_sent);
        }

        // One Send call writes both the group's messages and its rows. Otherwise, content for the standby's catch-up could be sent between them.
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
                // The local write has failed, but the group was already sent to the standby. If the standby has caught up, this node stops, so that the standby
                // can take over.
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

    /// <summary>
    /// Writes one message as a Content frame. If <paramref name="content"/> is null, writes a Copy frame instead: the message then shares the content that has
    /// the link number <paramref name="source"/>.
    /// </summary>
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
