namespace MailProxy.Dev.Agent.State;

/// <summary>Holds the state of the embedded Consul agent. Changes are applied one after another, and queries can wait for changes.</summary>
internal sealed class AgentState(ClusterState initial, KvFile? file, TimeProvider time, Random random)
{
    private readonly Lock _gate = new();
    private readonly Waiters _waiters = new();
    private ClusterState _current = initial;
    private bool _stopping;

    public ClusterState Current
    {
        get
        {
            lock (_gate)
            {
                return _current;
            }
        }
    }

    /// <summary>Applies a change. If nothing changes, the index stays the same, and no waiting query is answered.</summary>
    public T Change<T>(Func<ClusterState, (ClusterState Next, T Result)> change)
    {
        lock (_gate)
        {
            var (next, result) = change(_current);
            var touched = next.Touched;
            _current = next with { Index = touched.IsEmpty ? _current.Index : _current.NextIndex, Touched = ImmutableList<Topic>.Empty };
            if (!touched.IsEmpty)
            {
                _waiters.Wake(touched);
            }

            return result;
        }
    }

    /// <summary>Waits until all earlier changes are saved in the agent's file. Returns immediately if the agent has no file.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public Task PersistAsync(CancellationToken cancellationToken) =>
        file is null ? Task.CompletedTask : file.SaveAsync(Current.LastSaved, () => Current, cancellationToken);

    /// <summary>
    /// Answers a blocking query. The query waits until the result's index is higher than the index that the client sent, or until it times out.
    /// </summary>
    /// <param name="matches">Returns true if a change may affect the answer. The answer is then read again.</param>
    public async Task<(T Value, ulong Index)> ReadAsync<T>(
        Func<ClusterState, (T Value, ulong Index)> read, Func<Topic, bool> matches, BlockingQuery blocking, CancellationToken cancellationToken)
    {
        // Like Consul, add random jitter of up to 1/16 of the wait, so that clients don't all ask again at the same moment.
        var wait = blocking.Wait + (blocking.Wait / 16 * random.NextDouble());
        var started = time.GetTimestamp();
        while (true)
        {
            Task woken;
            Action remove;
            var remaining = wait - time.GetElapsedTime(started);
            lock (_gate)
            {
                var answer = read(_current);
                if (blocking.Index == 0 || answer.Index > blocking.Index || _stopping || remaining <= TimeSpan.Zero)
                {
                    return answer;
                }

                (woken, remove) = _waiters.Add(matches);
            }

            try
            {
                await woken.WaitAsync(remaining, time, cancellationToken);
            }
            catch (TimeoutException)
            {
                lock (_gate)
                {
                    return read(_current);
                }
            }
            finally
            {
                lock (_gate)
                {
                    remove();
                }
            }
        }
    }

    /// <summary>Answers all waiting queries immediately, as a stopping Consul does. Later queries don't wait.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _stopping = true;
            _waiters.WakeAll();
        }
    }
}

/// <param name="Index">The index of the client's last answer; 0 to get an answer immediately.</param>
internal readonly record struct BlockingQuery(ulong Index, TimeSpan Wait);
