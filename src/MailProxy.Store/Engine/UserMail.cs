using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine;

/// <summary>A user's mailboxes. The user's data stay in memory only during an operation, and while a mailbox is open.</summary>
internal sealed class UserMail(StoreParts parts, string user) : IUserMail
{
    public event Action Changed
    {
        add => parts.Committer.UserWatchers.Add(user, value);
        remove => parts.Committer.UserWatchers.Remove(user, value);
    }

    public string User => user;

    public KeptUidls? ReadUidls() => parts.Filters.ReadUidls(user);

    public UserScripts ReadScripts() => parts.Filters.ReadScripts(user) ?? UserScripts.None;

    public Task ChangeScriptsAsync(Func<UserScripts, UserScripts?> change) => parts.FilterChanges.ChangeScriptsAsync(user, change);

    public IReadOnlyDictionary<string, MailboxMarks> ReadMarks() => parts.Users.Read(user, state => state.Mailboxes.ToDictionary(
        pair => pair.Key,
        pair => pair.Value.Mailbox is { Counters: var counters } mailbox
            ? new MailboxMarks(mailbox.UidValidity, counters.UidNext, counters.HighestModSeq, counters.Usage?.Messages) : default,
        StringComparer.Ordinal));

    public ValueTask<IReadOnlyList<MailboxInfo>> ListAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<MailboxInfo>>(parts.Users.Read(user, state =>
        {
            var given = state.Mailboxes.Values.Select(node => node.SpecialUse).ToHashSet();
            var withChildren = state.Mailboxes.Keys.SelectMany(MailboxName.Parents).ToHashSet(StringComparer.Ordinal);
            return state.Mailboxes
                .Select(pair => new MailboxInfo(pair.Key, UseOf(pair.Key, pair.Value, given), pair.Value.Mailbox is not null, withChildren.Contains(pair.Key)))
                .ToList();
        }));

    public ValueTask<IReadOnlyList<string>> ListSubscriptionsAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<string>>(parts.Users.Read(user, state => state.Subscriptions));

    public async ValueTask SetSubscribedAsync(string name, bool subscribed, CancellationToken cancellationToken)
    {
        if (!MailboxName.TryNormalize(name, out var normal))
        {
            throw new StoreFaultException(StoreFaultKind.Limit, "This is not a valid mailbox name.");
        }

        await ChangeAsync((group, state) => ChangeNames.Subscribe(group, state, normal, subscribed, parts.Options.MaxMailboxes), cancellationToken);
    }

    public async ValueTask<MailboxOutcome> CreateAsync(string name, SpecialUse specialUse, CancellationToken cancellationToken)
        => MailboxName.TryNormalize(name, out var normal)
            ? await ChangeAsync((group, state) => ChangeNames.Create(group, state, normal, specialUse, parts.Options.MaxMailboxes), cancellationToken)
            : MailboxOutcome.InvalidName;

    public async ValueTask<MailboxOutcome> DeleteAsync(string name, CancellationToken cancellationToken)
        => MailboxName.TryNormalize(name, out var normal)
            ? await ChangeAsync((group, state) => ChangeNames.Delete(group, state, normal), cancellationToken)
            : MailboxOutcome.NotFound;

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
        return await ChangeAsync((group, state) => ChangeNames.Rename(group, state, source, target, parts.Options.MaxMailboxes), cancellationToken);
    }

    public ValueTask<IMailbox?> OpenAsync(string name, CancellationToken cancellationToken) => ValueTask.FromResult<IMailbox?>(Open(name, parts.Loaded.Load));

    public IMailbox? OpenForAppend(string name) => Open(name, parts.Loaded.Retain);

    // Some mailboxes of a new user have a special use, such as Sent. If the user deletes Sent and creates it again, the new mailbox gets the same special use,
    // unless another mailbox has taken that special use.
    private static SpecialUse UseOf(string name, MailboxNode node, HashSet<SpecialUse> given) =>
        node.SpecialUse == SpecialUse.None && node.Mailbox is not null && ChangeNames.InitialUseOf(name) is var use && !given.Contains(use)
            ? use : node.SpecialUse;

    private OpenMailbox? Open(string name, Action<MailboxState> hold) =>
        !MailboxName.TryNormalize(name, out var normal) ? null : parts.Users.Read(user, state =>
    {
        if (state.Mailboxes.GetValueOrDefault(normal)?.Mailbox is not { } mailbox)
        {
            return null;
        }

        hold(mailbox);
        parts.Users.Retain(state);
        return new OpenMailbox(parts, state, mailbox, normal);
    });

    private Task<T> ChangeAsync<T>(Func<CommitGroup, UserState, T> change, CancellationToken cancellationToken) => parts.ChangeUserAsync(
        user,
        (group, state) =>
        {
            group.MustServe(user);
            return change(group, state);
        },
        cancellationToken);
}
