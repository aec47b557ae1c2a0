using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine;

/// <summary>A user's mailboxes. Names are UTF-8 (not modified UTF-7) with <c>/</c> between levels. INBOX may be written in upper or lower case.</summary>
public interface IUserMail
{
    string User { get; }

    /// <summary>Raised when a mailbox, a name or a subscription may have changed. Handlers must neither block nor throw.</summary>
    event Action Changed;

    /// <summary>Returns the counters of each mailbox, with its name as the key. No message is read. The counters of a \Noselect name are 0.</summary>
    IReadOnlyDictionary<string, MailboxMarks> ReadMarks();

    /// <summary>All mailboxes, sorted by name. INBOX is always there.</summary>
    ValueTask<IReadOnlyList<MailboxInfo>> ListAsync(CancellationToken cancellationToken);

    /// <summary>The subscribed names. A name can be subscribed even if no such mailbox exists (RFC 9051 6.3.7).</summary>
    ValueTask<IReadOnlyList<string>> ListSubscriptionsAsync(CancellationToken cancellationToken);

    ValueTask SetSubscribedAsync(string name, bool subscribed, CancellationToken cancellationToken);

    /// <summary>Creates a mailbox and its missing parents. Returns Done, AlreadyExists or InvalidName.</summary>
    ValueTask<MailboxOutcome> CreateAsync(string name, SpecialUse specialUse, CancellationToken cancellationToken);

    /// <summary>Deletes a mailbox and its mail. If the mailbox has children, its name stays as \Noselect. Returns Done, NotFound or NotPermitted.</summary>
    ValueTask<MailboxOutcome> DeleteAsync(string name, CancellationToken cancellationToken);

    /// <summary>Renames a mailbox and its children. Renaming INBOX moves its mail to the new name and leaves INBOX empty (RFC 9051 6.3.6).</summary>
    ValueTask<MailboxOutcome> RenameAsync(string from, string to, CancellationToken cancellationToken);

    /// <summary>Opens a mailbox. Returns null if the mailbox does not exist or is \Noselect.</summary>
    ValueTask<IMailbox?> OpenAsync(string name, CancellationToken cancellationToken);

    /// <summary>Like <see cref="OpenAsync"/>, but does not read the list of messages. The caller must not use <see cref="IMailbox.Snapshot"/>.</summary>
    IMailbox? OpenForAppend(string name);

    /// <summary>Null unless the user came from another server. This method may wait for the disk.</summary>
    KeptUidls? ReadUidls() => null;

    /// <summary>The user's Sieve scripts. This method may wait for the disk.</summary>
    UserScripts ReadScripts();

    /// <summary>Replaces the user's Sieve scripts. Changes for the same user run one at a time.</summary>
    /// <param name="change">Returns the new scripts, or null to change nothing.</param>
    Task ChangeScriptsAsync(Func<UserScripts, UserScripts?> change);
}

/// <summary>A mailbox with the data that LIST shows.</summary>
/// <param name="Name">The full name in UTF-8, with <c>/</c> between levels.</param>
/// <param name="CanSelect">False for a name that is \Noselect.</param>
public sealed record MailboxInfo(string Name, SpecialUse SpecialUse, bool CanSelect, bool HasChildren);

/// <summary>The counters that show whether a mailbox has changed.</summary>
/// <param name="Messages">The number of messages, or null if they have never been counted.</param>
public readonly record struct MailboxMarks(uint UidValidity, uint UidNext, ulong HighestModSeq, long? Messages);

public enum MailboxOutcome
{
    Done,

    NotFound,

    AlreadyExists,

    /// <summary>The name is invalid: it is empty, has an empty level or a control character, or is longer than 500 octets.</summary>
    InvalidName,

    /// <summary>The mailbox cannot be deleted, because it is INBOX, or a \Noselect name with children (RFC 9051 6.3.5).</summary>
    NotPermitted,
}
