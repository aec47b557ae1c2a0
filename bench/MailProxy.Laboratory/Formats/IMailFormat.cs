using MailProxy.Store.Engine.Disk;

namespace MailProxy.Laboratory.Formats;

/// <summary>A storage format for mailboxes. A delivery is durable when the call returns. Disposing the format ends its background work.</summary>
internal interface IMailFormat : IAsyncDisposable
{
    DiskFiles Files { get; }

    Task DeliverAsync(IReadOnlyList<string> users, byte[] message);

    /// <summary>A POP3 session: lists the messages, fetches the unread ones, marks them as read, and deletes some. Returns what was fetched.</summary>
    /// <param name="isDeleted">Takes the index of a message, and returns true if the session deletes it.</param>
    Task<List<byte[]>> LogInAsync(string user, Func<int, bool> isDeleted);
}
