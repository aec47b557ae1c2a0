namespace MailProxy.Moves.Ledger;

/// <summary>
/// Joins the transactions of moves that run at the same time, so that Consul's servers agree on one write instead of many. Each caller gets the result that its
/// own transaction would have had. Transactions are applied in the order of the calls.
/// </summary>
/// <param name="writers">Returns the number of moves that may write soon.</param>
internal sealed class SharedWrites(IConsulTxn consul, Func<int> writers, TimeProvider time)
{
    // A write waits this long for each other move, up to the limit. A user on hold waits for four writes.
    private static readonly TimeSpan WaitForEach = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(60);

    // Consul refuses a transaction above 512 KiB, and base64 makes values a third longer.
    private const int MostOctets = 256 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<Write> _waiting = new();
    private TaskCompletionSource? _isWorthIt;
    private bool _isSending;

    /// <returns>The reasons why nothing was written, with indexes into <paramref name="operations"/>. Empty if the transaction was applied.</returns>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public Task<IReadOnlyList<TxnError>> ApplyAsync(IReadOnlyList<TxnKvOperation> operations, CancellationToken cancellationToken)
    {
        var write = new Write(operations, cancellationToken);
        lock (_gate)
        {
            _waiting.Enqueue(write);
            if (!_isSending)
            {
                _isSending = true;
                _ = Task.Run(SendAllAsync, CancellationToken.None);
            }
            else if (IsWorthIt)
            {
                _isWorthIt?.TrySetResult();
            }
        }

        return write.Done.Task.WaitAsync(cancellationToken);
    }

    private bool IsWorthIt => _waiting.Count >= writers() || _waiting.Sum(write => write.Operations.Count) >= IConsulTxn.MaxOperations;

    private async Task SendAllAsync()
    {
        while (true)
        {
            Task company;
            lock (_gate)
            {
                if (_waiting.Count == 0)
                {
                    _isSending = false;
                    return;
                }

                _isWorthIt = new(TaskCreationOptions.RunContinuationsAsynchronously);
                company = IsWorthIt ? Task.CompletedTask : _isWorthIt.Task;
            }

            var wait = WaitForEach * Math.Max(0, writers() - 1);
            await company.WaitAsync(wait < LongestWait ? wait : LongestWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await SendAsync(Take());
        }
    }

    private List<Write> Take()
    {
        var (writes, operations, octets) = (new List<Write>(), 0, 0);
        lock (_gate)
        {
            while (_waiting.TryPeek(out var next))
            {
                operations += next.Operations.Count;
                octets += next.Operations.Sum(operation => operation.Value?.Length ?? 0);
                if (writes.Count > 0 && (operations > IConsulTxn.MaxOperations || octets > MostOctets))
                {
                    break;
                }

                writes.Add(_waiting.Dequeue());
            }
        }

        return writes;
    }

    private async Task SendAsync(List<Write> writes)
    {
        try
        {
            while (writes.RemoveAll(write => write.Stop.IsCancellationRequested || write.Done.Task.IsCompleted) >= 0 && writes.Count > 0)
            {
                Tell(writes, (await consul.ApplyAsync([.. writes.SelectMany(write => write.Operations)], CancellationToken.None)).Errors ?? []);
            }
        }
        catch (Exception exception) when (writes.Count > 1 && exception is ConsulException { Fault: ConsulFault.Denied } or ArgumentException)
        {
            // The fault may be in one user's key.
            foreach (var write in writes)
            {
                await SendAsync([write]);
            }
        }
        catch (Exception exception)
        {
            writes.ForEach(write => write.Done.TrySetException(exception));
        }
    }

    // One error rolls back the whole transaction. Writes without an error of their own stay open, and are sent again.
    private static void Tell(List<Write> writes, IReadOnlyList<TxnError> errors)
    {
        var (first, last) = (0, writes.Sum(write => write.Operations.Count) - 1);
        foreach (var write in writes)
        {
            var own = errors.Select(error => error with { OpIndex = Math.Clamp(error.OpIndex, 0, last) - first })
                .Where(error => error.OpIndex >= 0 && error.OpIndex < write.Operations.Count).ToList();
            if (errors.Count == 0 || own.Count > 0)
            {
                write.Done.TrySetResult(own);
            }

            first += write.Operations.Count;
        }
    }

    private sealed record Write(IReadOnlyList<TxnKvOperation> Operations, CancellationToken Stop)
    {
        public TaskCompletionSource<IReadOnlyList<TxnError>> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
