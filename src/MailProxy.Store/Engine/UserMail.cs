using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine;

/// <summary>
/// A user's mailboxes. Names are UTF-8 (not modified UTF-7) with <c>/</c> between levels. INBOX may be written in upper or lower case. The user's data stay
/// in memory only during an operation, and while a mailbox is open.
/// </summary>
public sealed class UserMail
{
    private readonly StoreParts _parts;

    internal UserMail(StoreParts parts, string user) => (_parts, User) = (parts, user);

    /// <summary>Raised when a mailbox, a name or a subscription may have changed. Handlers must neither block nor throw.</summary>
    public event Action Changed
    {
        add => _parts.Committer.UserWatchers.Add(User, value);
        remove => _parts.Committer.UserWatchers.Remove(User, value);
    }

    public string User { get; }

    /// <summary>Null unless the user came from another server. This method may wait for the disk.</summary>
    public KeptUidls? ReadUidls() => _parts.Filters.ReadUidls(User);

    /// <summary>The user's Sieve scripts. This method may wait for the disk.</summary>
    public UserScripts ReadScripts() => _parts.Filters.ReadScripts(User) ?? UserScripts.None;

    /// <summary>Replaces the user's Sieve scripts. Changes for the same user run one at a time.</summary>
    /// <param name="change">Returns the new scripts, or null to change nothing.</param>
    public Task ChangeScriptsAsync(Func<UserScripts, UserScripts?> change) => _parts.FilterChanges.ChangeScriptsAsync(User, change);

    /// <summary>Returns the counters of each mailbox, with its name as the key. No message is read. The counters of a \Noselect name are 0.</summary>
    public IReadOnlyDictionary<string, MailboxMarks> ReadMarks() => _parts.Users.Read(User, state => state.Mailboxes.ToDictionary(
        pair => pair.Key,
        pair => pair.Value.Mailbox is { Counters: var counters } mailbox
            ? new MailboxMarks(mailbox.UidValidity, counters.UidNext, counters.HighestModSeq, counters.Usage?.Messages) : default,
        StringComparer.Ordinal));

    /// <summary>All mailboxes, sorted by name. INBOX is always there.</summary>
    public ValueTask<IReadOnlyList<MailboxInfo>> ListAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<MailboxInfo>>(_parts.Users.Read(User, state =>
        {
            var given = state.Mailboxes.Values.Select(node => node.SpecialUse).ToHashSet();
            var withChildren = state.Mailboxes.Keys.SelectMany(MailboxName.Parents).ToHashSet(StringComparer.Ordinal);
            return state.Mailboxes
                .Select(pair => new MailboxInfo(pair.Key, UseOf(pair.Key, pair.Value, given), pair.Value.Mailbox is not null, withChildren.Contains(pair.Key)))
                .ToList();
        }));

    /// <summary>The subscribed names. A name can be subscribed even if no such mailbox exists (RFC 9051 6.3.7).</summary>
    public ValueTask<IReadOnlyList<string>> ListSubscriptionsAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<string>>(_parts.Users.Read(User, state => state.Subscriptions));

    public async ValueTask SetSubscribedAsync(string name, bool subscribed, CancellationToken cancellationToken)
    {
        if (!MailboxName.TryNormalize(name, out var normal))
        {
            throw new StoreFaultException(StoreFaultKind.Limit, "This is not a valid mailbox name.");
        }

        await ChangeAsync((group, state) => ChangeNames.Subscribe(group, state, normal, subscribed, _parts.Options.MaxMailboxes), cancellationToken);
    }

    /// <summary>Creates a mailbox and its missing parents. Returns Done, AlreadyExists or InvalidName.</summary>
    public async ValueTask<MailboxOutcome> CreateAsync(string name, SpecialUse specialUse, CancellationToken cancellationToken)
        => MailboxName.TryNormalize(name, out var normal)
            ? await ChangeAsync((group, state) => ChangeNames.Create(group, state, normal, specialUse, _parts.Options.MaxMailboxes), cancellationToken)
            : MailboxOutcome.InvalidName;

    /// <summary>Deletes a mailbox and its mail. If the mailbox has children, its name stays as \Noselect. Returns Done, NotFound or NotPermitted.</summary>
    public async ValueTask<MailboxOutcome> DeleteAsync(string name, CancellationToken cancellationToken)
        => MailboxName.TryNormalize(name, out var normal)
            ? await ChangeAsync((group, state) => ChangeNames.Delete(group, state, normal), cancellationToken)
            : MailboxOutcome.NotFound;

    /// <summary>Renames a mailbox and its children. Renaming INBOX moves its mail to the new name and leaves INBOX empty (RFC 9051 6.3.6).</summary>
    public async ValueTask<MailboxOutcome> RenameAsync(string from, string to, CancellationToken cancellationToken)
    {
        if (!MailboxName.TryNormalize(from, out var source))
        {
            return MailboxOutcome.NotFound;
        }

        if (!MailboxName.TryNormalize(to, out var target))
        {
            return MailboxOutcome.InvalidName;
        }

        // Renaming INBOX moves its messages to the new mailbox. Opening INBOX here loads these messages into memory, so that the committer need not wait for
        // the disk.
        await using var inbox = source == MailboxName.Inbox ? await OpenAsync(source, cancellationToken) : null;
        return await ChangeAsync((group, state) => ChangeNames.Rename(group, state, source, target, _parts.Options.MaxMailboxes), cancellationToken);
    }

    /// <summary>Opens a mailbox. Returns null if the mailbox does not exist or is \Noselect.</summary>
    public ValueTask<OpenMailbox?> OpenAsync(string name, CancellationToken cancellationToken) => ValueTask.FromResult(Open(name, _parts.Loaded.Load));

    /// <summary>Like <see cref="OpenAsync"/>, but does not read the list of messages. The caller must not use <see cref="OpenMailbox.Snapshot"/>.</summary>
    public OpenMailbox? OpenForAppend(string name) => Open(name, _parts.Loaded.Retain);

    // Some mailboxes of a new user have a special use, such as Sent. If the user deletes Sent and creates it again, the new mailbox gets the same special use,
    // unless another mailbox has taken that special use.
    private static SpecialUse UseOf(string name, MailboxNode node, HashSet<SpecialUse> given) =>
        node.SpecialUse == SpecialUse.None && node.Mailbox is not null && ChangeNames.InitialUseOf(name) is var use && !given.Contains(use)
            ? use : node.SpecialUse;

    private OpenMailbox? Open(string name, Action<MailboxState> hold) =>
        !MailboxName.TryNormalize(name, out var normal) ? null : _parts.Users.Read(User, state =>
    {
        if (state.Mailboxes.GetValueOrDefault(normal)?.Mailbox is not { } mailbox)
        {
            return null;
        }

        hold(mailbox);
        _parts.Users.Retain(state);
        return new OpenMailbox(_parts, state, mailbox, normal);
    });

    private Task<T> ChangeAsync<T>(Func<CommitGroup, UserState, T> change, CancellationToken cancellationToken) => _parts.ChangeUserAsync(
        User,
        (group, state) =>
        {
            group.MustServe(User);
            return change(group, state);
        },
        cancellationToken);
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
