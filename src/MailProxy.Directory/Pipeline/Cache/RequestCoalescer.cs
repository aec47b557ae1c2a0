namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>
/// If several callers make the same request at the same time, it is sent only once, and all callers get the answer. The request is cancelled when all its
/// callers have stopped waiting.
/// </summary>
internal sealed class RequestCoalescer<TKey, TAnswer>
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, Flight> _flights = new();

    public int Count => _flights.Count;

    /// <summary>Joins a running request with the same key, or sends a new one, and returns the answer.</summary>
    public Task<TAnswer> AskAsync<TState>(
        TKey key, Func<TState, CancellationToken, Task<TAnswer>> ask, TState state, out bool joined, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_flights.TryGetValue(key, out var known))
            {
                if (known.TryJoin())
                {
                    joined = true;
                    return WaitAsync(known, cancellationToken);
                }

                // The running request was cancelled, because all its callers had stopped waiting. A new request begins.
                _flights.TryRemove(new(key, known));
            }

            var mine = new Flight();
            if (_flights.TryAdd(key, mine))
            {
                joined = false;
                _ = FlyAsync(key, mine, ask, state);
                return WaitAsync(mine, cancellationToken);
            }
        }
    }

    private static async Task<TAnswer> WaitAsync(Flight flight, CancellationToken cancellationToken)
    {
        try
        {
            return await flight.Answer.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            flight.Leave();
        }
    }

    private async Task FlyAsync<TState>(TKey key, Flight flight, Func<TState, CancellationToken, Task<TAnswer>> ask, TState state)
    {
        try
        {
            var answer = await ask(state, flight.Token);
            _flights.TryRemove(new(key, flight));
            flight.Answer.TrySetResult(answer);
        }
        catch (OperationCanceledException)
        {
            _flights.TryRemove(new(key, flight));
            flight.Answer.TrySetCanceled();
        }
        catch (Exception exception)
        {
            _flights.TryRemove(new(key, flight));
            flight.Answer.TrySetException(exception);
        }
    }

    private sealed class Flight : IDisposable
    {
        private readonly CancellationTokenSource _abandoned = new();
        private int _waiting = 1;

        public Flight() => Token = _abandoned.Token;

        public CancellationToken Token { get; }

        // The callers continue on the thread pool, so that they do not block the provider's thread.
        public TaskCompletionSource<TAnswer> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool TryJoin()
        {
            for (var seen = Volatile.Read(ref _waiting); seen > 0;)
            {
                var before = Interlocked.CompareExchange(ref _waiting, seen + 1, seen);
                if (before == seen)
                {
                    return true;
                }

                seen = before;
            }

            return false;
        }

        public void Leave()
        {
            if (Interlocked.Decrement(ref _waiting) == 0)
            {
                if (!Answer.Task.IsCompleted)
                {
                    _abandoned.Cancel();
                }

                Dispose();
            }
        }

        public void Dispose() => _abandoned.Dispose();
    }
}
