namespace MailProxy.Store.Engine.Contents;

/// <summary>
/// Keeps the content of messages. This is the part in which the engines differ. Each message in each mailbox has a <em>link</em>: a number that refers to its
/// content. Several links can refer to the same content.
/// </summary>
internal interface IMessageContents : IDisposable
{
    /// <summary>
    /// The sweeper (the background cleanup) removes up to this many links before it calls <see cref="SyncRemovals"/>. With 0, the sweeper syncs as soon as its
    /// queue is empty.
    /// </summary>
    int RemovalsToCollect { get; }

    MessageDraft NewDraft();

    /// <summary>True if <see cref="Prepare"/> must run before a change adds this draft to the given number of mailboxes.</summary>
    bool NeedsPreparing(MessageDraft draft, int links);

    /// <summary>Does the slow part of adding a draft, so that the committer's thread need not do that work. Any thread may call this method.</summary>
    /// <exception cref="StoreFaultException">The draft cannot be added.</exception>
    void Prepare(MessageDraft draft);

    /// <summary>Begins the changes of a commit group. Only the committer's thread may call this method.</summary>
    IContentChanges BeginChanges();

    /// <summary>Opens a link's content. Returns null if there is none. The stream works until the link is removed.</summary>
    MessageContent? Open(ulong link);

    /// <summary>Removes a link that no message uses any more. <see cref="IContentChanges.Forget"/> must follow to complete the removal.</summary>
    void Remove(ulong link);

    /// <summary>Makes the earlier calls of <see cref="Remove"/> durable.</summary>
    void SyncRemovals();
}
