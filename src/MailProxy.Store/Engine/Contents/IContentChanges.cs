namespace MailProxy.Store.Engine.Contents;

/// <summary>
/// The changes that one commit group makes to message content. A link is a number by which a message refers to its content. A method that throws may have
/// created its link, but has changed nothing else.
/// </summary>
internal interface IContentChanges
{
    /// <summary>Creates a link that refers to a draft's content. A draft can get several links.</summary>
    void Add(ulong link, MessageDraft draft);

    /// <summary>Creates a link that refers to the same content as another link.</summary>
    void Copy(ulong link, ulong source);

    /// <summary>Called when no message uses the link any more. The <see cref="Sweeper"/> removes the link later.</summary>
    void Release(ulong link);

    /// <summary>Called after the <see cref="Sweeper"/> has removed the link.</summary>
    void Forget(ulong link);

    /// <summary>Makes the message content and the database batch durable. If the batch is on the disk after a crash, the content is there too.</summary>
    /// <param name="durable">False if it is acceptable to lose the batch in a crash. A commit group that passes false changes no message content.</param>
    /// <exception cref="IOException">Nothing was written, and the next group may succeed.</exception>
    /// <exception cref="DatabaseException">The database failed.</exception>
    void Write(StoreBatch batch, bool durable);

    /// <summary>Called after the commit group was written.</summary>
    void Publish();

    /// <summary>Called if the commit group could not be written.</summary>
    void Rollback();
}
