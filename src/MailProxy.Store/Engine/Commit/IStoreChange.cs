namespace MailProxy.Store.Engine.Commit;

/// <summary>A change that the committer makes. After the first call of Succeed or Fail, further calls have no effect.</summary>
internal interface IStoreChange
{
    /// <summary>Makes the change in memory, where readers do not see it yet.</summary>
    void Apply(CommitGroup group);

    /// <summary>The committer calls this method when the change is durable.</summary>
    void Succeed();

    void Fail(Exception error);
}
