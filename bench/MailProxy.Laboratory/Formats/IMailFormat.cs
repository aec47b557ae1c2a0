using MailProxy.Store.Engine.Disk;

namespace MailProxy.Laboratory.Formats;

/// <summary>A way to keep mailboxes. A delivery is durable when it returns. Disposing the format ends what it does in the background.</summary>
internal interface IMailFormat : IAsyncDisposable
{
    DiskFiles Files { get; }

    Task DeliverAsync(IReadOnlyList<string> users, byte[] message);

    /// <summary>A POP3 session: lists the messages, fetches the unread ones, marks them as read, and deletes some. Returns what was fetched.</summary>
    /// <param name="isDeleted">Gets the index of a message.</param>
    Task<List<byte[]>> LogInAsync(string user, Func<int, bool> isDeleted);
}
