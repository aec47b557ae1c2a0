namespace MailProxy.Store.Engine.Heap;

/// <summary>
/// The database of the engine <c>heap</c>. Once a batch is durable in the heap's files, a background thread can write it to the database later. The committer
/// need not wait for that write. Every read first writes the queued batches, and therefore sees all rows.
/// </summary>
internal sealed class HeapIndex : StoreDatabase
{
    // The background thread writes when this many octets are queued: the rows of about 8 deliveries. Larger writes would delay the sessions that run on the
    // same processor.
    private const int EnoughOctets = 4 * 1024;

    // If this many octets are queued, the background thread is too far behind, and the committer writes the batches itself.
    private const int MaxOctets = 128 * 1024;

    private static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(100);

    private readonly StoreDatabase _database;
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Thread _thread;

    // _writeGate keeps the batches in order. _gate guards _waiting, and is never held during a write.
    private readonly Lock _writeGate = new();
    private readonly object _gate = new();
    private StoreBatch _waiting = new();
    private StoreBatch _writing = new();
    private volatile bool _isBehind;
    private bool _isDisposed;
    private volatile DatabaseException? _fault;

    /// <param name="database">The underlying database. Disposing this object closes it.</param>
    public HeapIndex(StoreDatabase database)
    {
        _database = database;
        _thread = new Thread(Run) { IsBackground = true, Name = "store index" };
        _thread.Start();
    }

    /// <summary>Completes when a queued batch could not be written. Reads fail from then on. The next start finds the batch in the heap.</summary>
    public override Task<string> Lost => _lost.Task;

    /// <summary>Throws if the database has failed. Call this before a batch is written to the heap.</summary>
    /// <exception cref="DatabaseException">An earlier batch could not be written.</exception>
    public void MustWork()
    {
        if (_fault is { } fault)
        {
            throw fault;
        }
    }

    /// <summary>Queues a batch that is already safe in the heap. If writing it fails later, the next start reads it from the heap.</summary>
    /// <param name="isUrgent">True to write it now.</param>
    public void WriteLater(StoreBatch batch, bool isUrgent = false)
    {
        bool mustWrite;
        lock (_gate)
        {
            var before = _waiting.Length;
            _waiting.Append(batch.Octets.Span);
            _isBehind = true;
            mustWrite = isUrgent || _waiting.Length > MaxOctets;
            if (!mustWrite && (before == 0 || _waiting.Length >= EnoughOctets))
            {
                Monitor.Pulse(_gate);
            }
        }

        if (mustWrite)
        {
            TryWriteWaiting();
        }
    }

    public override void Write(StoreBatch batch, bool durable)
    {
        TryWriteWaiting();
        MustWork();
        _database.Write(batch, durable);
    }

    public override byte[]? Get(StoreTable table, byte[] key) => CatchUp().Get(table, key);

    public override void Scan(StoreTable table, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each) =>
        CatchUp().Scan(table, start, end, each);

    public override bool TryReopen() => _database.TryReopen();

    public override void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.Pulse(_gate);
        }

        _thread.Join();
        _database.Dispose();
    }

    // Writes any queued batches, and returns the database, which is then up to date.
    private StoreDatabase CatchUp() => !_isBehind || TryWriteWaiting() ? _database : throw new StoreFaultException(_fault!.Message, _fault);

    private bool TryWriteWaiting()
    {
        lock (_writeGate)
        {
            if (_fault is not null || !_isBehind)
            {
                return _fault is null;
            }

            lock (_gate)
            {
                (_writing, _waiting) = (_waiting, _writing);
            }

            try
            {
                _database.Write(_writing, durable: false);
                _writing.Clear();
            }
            catch (Exception error) when (error is DatabaseException or ObjectDisposedException)
            {
                _fault = new($"A batch is in the heap, but not in its index: {error.Message}", error, DatabaseFault.Unknown);
                _lost.TrySetResult(_fault.Message);
                return false;
            }

            lock (_gate)
            {
                _isBehind = _waiting.Length > 0;
            }

            return true;
        }
    }

    private void Run()
    {
        // This thread gets a low priority, so that sessions and the committer run first. The priority is not the lowest, because a reader may have to wait
        // until this thread has finished a write.
        ThreadNiceness.LowerPriority();
        for (var isLast = false; !isLast;)
        {
            lock (_gate)
            {
                while (_waiting.Length == 0 && !_isDisposed)
                {
                    Monitor.Wait(_gate);
                }

                if (_waiting.Length < EnoughOctets && !_isDisposed)
                {
                    Monitor.Wait(_gate, MaxDelay);
                }

                isLast = _isDisposed;
            }

            isLast |= !TryWriteWaiting();
        }
    }
}
