namespace MailProxy.Store.Engine.Commit;

/// <summary>A change without a result.</summary>
/// <param name="ended">An action that runs once after the change, even if the change failed.</param>
internal sealed class BackgroundChange(Action<CommitGroup> apply, Action? ended = null) : IStoreChange
{
    private Action? _ended = ended;

    /// <summary>The reason why the change has failed, or null.</summary>
    public Exception? Error { get; private set; }

    public void Apply(CommitGroup group) => apply(group);

    public void Succeed() => End();

    public void Fail(Exception error)
    {
        Error ??= _ended is null ? null : error;
        End();
    }

    // The action must run only once. A failing committer calls Fail for all changes of the group, even for those that have already succeeded.
    private void End() => Interlocked.Exchange(ref _ended, null)?.Invoke();
}
