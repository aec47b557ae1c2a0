namespace MailProxy.Store.Engine;

/// <summary>
/// Stores the mail of all users. All members are thread-safe. A change is durable (fsynced) when its task completes. A new user's mailboxes are created on
/// first use.
/// </summary>
public interface IStoreEngine : IAsyncDisposable
{
    /// <summary>Starts to receive a message, which nobody can see until it is delivered or appended.</summary>
    ValueTask<IMessageDraft> BeginMessageAsync(CancellationToken cancellationToken);

    /// <summary>True if the engine can recognize a message that a sender delivers twice.</summary>
    bool KnowsRepeats { get; }

    /// <summary>True if Sieve scripts may send mail: redirects and vacation replies.</summary>
    bool ScriptsMaySend { get; }

    /// <summary>
    /// Delivers a completed draft to the INBOX of each given user. The delivery succeeds for all users or for none. If <see cref="AwaitRepeatAsync"/> has
    /// announced this message as a repeat, users who already have it are skipped. Returns the skipped users.
    /// </summary>
    /// <param name="id">Identifies the message. If <paramref name="id"/> is null, every user gets the message, even if it is a repeat.</param>
    ValueTask<IReadOnlyList<string>> DeliverAsync(IMessageDraft draft, IReadOnlyList<string> users, DeliveryId? id, CancellationToken cancellationToken);

    /// <summary>Like <see cref="DeliverAsync"/>, but each user's active Sieve script decides what happens to the message.</summary>
    ValueTask<IReadOnlyList<string>> FilterAndDeliverAsync(
        IMessageDraft draft, FilterEnvelope envelope, IReadOnlyList<string> users, DeliveryId? id, CancellationToken cancellationToken);

    /// <summary>
    /// Announces that a sender will deliver a message again, because the sender did not get the reply. The store then ignores the next equal message for the
    /// given users. The call affects only users who got the message in the given delivery attempt. Users who have received an equal message since then are left
    /// out.
    /// </summary>
    /// <param name="repeat">Names the first delivery (<see cref="DeliveryId.Attempt"/>), and the users by their canonical names.</param>
    /// <exception cref="StoreFaultException">A user is being moved or has moved away. Nothing was recorded for any user.</exception>
    ValueTask AwaitRepeatAsync(Xrepeat repeat, CancellationToken cancellationToken);

    /// <summary>
    /// The current sessions of all users. A session must be added before it opens the user's mail, so that a move of the user can end the session.
    /// </summary>
    UserSessions Sessions { get; }

    /// <summary>
    /// Throws if the user is being moved or has moved away. For such a user, <see cref="OpenUserAsync"/>, deliveries and all changes throw as well.
    /// </summary>
    /// <exception cref="StoreFaultException">The exception's kind is UserHeld or UserMoved, or Limit if the user's name is invalid.</exception>
    void MustServe(string user);

    /// <summary>True if the user's INBOX is small and in memory, so that it opens at once. This method does not wait for the disk.</summary>
    bool HasInboxAtHand(string user);

    /// <summary>True if the user has a quota. This method does not wait for the disk.</summary>
    bool HasQuota(string user);

    /// <summary>Returns a user's usage and quota, or null if the user has no quota. This method may wait for the disk.</summary>
    ValueTask<QuotaState?> ReadQuotaAsync(string user, CancellationToken cancellationToken);

    /// <summary>False if the user's Sieve script redirects or discards all mail, so that new mail needs no room. This method may wait for the disk.</summary>
    bool KeepsNewMail(string user);

    /// <summary>Opens a user's mail. The user's name must be canonical.</summary>
    ValueTask<IUserMail> OpenUserAsync(string user, CancellationToken cancellationToken);
}

/// <summary>What Sieve scripts see of a message's envelope.</summary>
/// <param name="Sender">A valid address, or an empty string.</param>
/// <param name="Originals">The addresses that the sender used, by user. A user who is missing was addressed by name.</param>
public readonly record struct FilterEnvelope(string Sender, IReadOnlyDictionary<string, List<string>>? Originals = null)
{
    private static readonly IReadOnlyList<string> ByName = [""];

    /// <summary>Returns each address by which the message reaches a user. An empty text stands for the user's name.</summary>
    public IReadOnlyList<string> OriginalsOf(string user) => Originals?.GetValueOrDefault(user) ?? ByName;
}

/// <summary>Identifies a delivered message, so that the store can recognize a repeated delivery.</summary>
/// <param name="Digest">A digest of 32 octets. Equal messages have the same digest.</param>
/// <param name="Attempt">
/// The id that the proxy gave to this delivery attempt, or an empty string. Each attempt has a different id, even for an equal message.
/// </param>
/// <param name="Envelope">Has the recipients' addresses. An equal message to another address of a user is no repeat.</param>
public sealed record DeliveryId(byte[] Digest, string Attempt, FilterEnvelope Envelope = default);

/// <summary>Thrown if the store cannot start. The exception's message tells the operator what to do.</summary>
public class StoreUnusableException : Exception, IOperatorError
{
    public StoreUnusableException()
        : this("The store cannot be used.")
    {
    }

    public StoreUnusableException(string message)
        : base(message)
    {
    }

    public StoreUnusableException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}

/// <summary>Thrown if the store cannot start, because its files are damaged. <see cref="FolderRepair"/> helps.</summary>
public sealed class StoreDamagedException(string damage, Exception? cause = null)
    : StoreUnusableException($"{damage} Nothing was removed. Run mailproxy store repair.", cause!)
{
    public string Damage => damage;
}

/// <summary>Thrown if the store cannot start, because another process or node uses its mail.</summary>
public sealed class StoreBusyException(string message, Exception? cause = null) : StoreUnusableException(message, cause!);
