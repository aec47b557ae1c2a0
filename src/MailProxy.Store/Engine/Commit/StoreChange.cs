namespace MailProxy.Store.Engine.Commit;

/// <summary>A change that returns a result to its caller.</summary>
internal sealed class StoreChange<T>(Func<CommitGroup, T> apply, CancellationToken cancellationToken) : IStoreChange
{
    // The code that awaits the result must not run on the committer's thread.
    private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private T _answer = default!;

    public Task<T> Done => _done.Task;

    public void Apply(CommitGroup group)
    {
        // After this line, the change cannot be cancelled.
        cancellationToken.ThrowIfCancellationRequested();
        _answer = apply(group);
    }

    public void Succeed() => _done.TrySetResult(_answer);

    public void Fail(Exception error)
    {
        if (error is OperationCanceledException)
        {
            _done.TrySetCanceled(cancellationToken);
        }
        else
        {
            _done.TrySetException(error);
        }
    }
}
