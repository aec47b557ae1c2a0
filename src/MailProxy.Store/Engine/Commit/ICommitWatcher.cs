namespace MailProxy.Store.Engine.Commit;

/// <summary>Something that keeps up with the changes of a store. The committer calls it for each group that is not empty.</summary>
internal interface ICommitWatcher
{
    /// <summary>The group is about to be written.</summary>
    /// <param name="rows">The batch from <see cref="CommitGroup.WriteRows"/>.</param>
    void Writing(CommitGroup group, ReadOnlyMemory<byte> rows);

    /// <summary>The group was written, or could not be written. Nobody sees its changes or gets an answer before this method returns.</summary>
    /// <exception cref="DatabaseException">The store must not go on.</exception>
    void Written(CommitGroup group, bool isWritten);
}
