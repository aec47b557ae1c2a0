namespace MailProxy.Store.Engine.Contents;

/// <summary>The changes of contents that belong to one commit group. A method that throws has changed nothing, except that the link may exist.</summary>
internal interface IContentChanges
{
    /// <summary>Lets a new link lead to a draft's content. A draft can get several links.</summary>
    void Add(ulong link, MessageDraft draft);

    /// <summary>Lets a new link lead to the content of another link.</summary>
    void Copy(ulong link, ulong source);

    /// <summary>No message has this link any more. The sweeper will remove it.</summary>
    void Release(ulong link);

    /// <summary>The sweeper has removed this link.</summary>
    void Forget(ulong link);

    /// <summary>Makes the contents and the batch durable. After a crash, the batch is never there without its contents.</summary>
    /// <param name="durable">False if the batch may be lost in a crash. Such a group has no changes of contents.</param>
    /// <exception cref="IOException">Nothing was written, and the next group may succeed.</exception>
    /// <exception cref="DatabaseException">The database failed.</exception>
    void Write(StoreBatch batch, bool durable);

    /// <summary>The group is written.</summary>
    void Publish();

    /// <summary>The group could not be written.</summary>
    void Rollback();
}
