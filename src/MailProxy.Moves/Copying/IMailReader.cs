namespace MailProxy.Moves.Copying;

/// <summary>One user's mail at one store. No method changes a message. Each throws <see cref="MoveException"/> if the store refuses or does not answer.</summary>
internal interface IMailReader : IAsyncDisposable
{
    /// <summary>Lists the user's own folders that can have messages. Shared folders are left out.</summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Returns null if the folder is gone.</summary>
    Task<MailFolder?> ReadAsync(string folder, CancellationToken cancellationToken);

    /// <summary>
    /// True if the store lists an INBOX that it would create only when somebody reads it. To find out, this method may subscribe to INBOX.
    /// </summary>
    /// <param name="keepSubscription">Asked after such a subscription. If it returns false, the subscription is ended.</param>
    Task<bool> LacksInboxAsync(Func<Task<bool>> keepSubscription, CancellationToken cancellationToken);

    Task<bool> IsInboxSubscribedAsync(CancellationToken cancellationToken);
}

/// <param name="Name">The name as the store sends it, with one character for each octet.</param>
/// <param name="Guid">Dovecot's id of the folder, which its copies keep. Null at other stores.</param>
/// <param name="Messages">A digest of each message, by UID. It covers the size and the first octets.</param>
internal sealed record MailFolder(string Name, uint UidValidity, uint UidNext, string? Guid, IReadOnlyDictionary<uint, UInt128> Messages);
