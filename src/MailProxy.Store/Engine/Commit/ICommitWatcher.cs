namespace MailProxy.Store.Engine.Commit;

/// <summary>An observer of a store's changes. The committer calls it for each commit group that is not empty.</summary>
internal interface ICommitWatcher
{
    /// <summary>Called before the group is written.</summary>
    /// <param name="rows">The batch from <see cref="CommitGroup.WriteRows"/>.</param>
    void Writing(CommitGroup group, ReadOnlyMemory<byte> rows);

    /// <summary>
    /// Called after the group was written, or could not be written. Until this method returns, the changes are not visible and no caller is answered.
    /// </summary>
    /// <exception cref="DatabaseException">The store must stop accepting changes.</exception>
    void Written(CommitGroup group, bool isWritten);
}
