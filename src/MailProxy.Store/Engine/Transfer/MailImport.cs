using MailProxy.Store.Engine.Filters;
using MailProxy.Store.Imap.Append;
using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>
/// Imports mail into a store, and deletes nothing. If the target mailbox has never had a message, it adopts the imported UIDVALIDITY and UIDs. A message is
/// skipped if its mailbox already has one with the same date and content, so an import is idempotent.
/// </summary>
internal sealed class MailImport(StoreEngine engine, TransferCounts counts)
{
    // The maximum number of messages that are written with one sync.
    private const int Together = 64;

    private const uint MaxNumber = int.MaxValue;

    private readonly StoreParts _parts = engine.Parts;
    private readonly List<(MessageDraft Draft, MessageEntry Entry)> _waiting = [];
    private Dictionary<(long Size, long Seconds), List<uint>> _present = [];
    private MailboxItem? _source;
    private OpenMailbox? _target;
    private uint _wantedUidValidity;
    private long _messagesBefore;

    /// <exception cref="StoreFaultException">The store has refused an item. All earlier items are imported.</exception>
    public async Task RunAsync(IAsyncEnumerable<MailItem> items, CancellationToken stop)
    {
        try
        {
            await foreach (var item in items.WithCancellation(stop))
            {
                await (item switch
                {
                    MailboxItem mailbox => BeginAsync(mailbox with { User = CanonicalUser.Require(mailbox.User) }, stop),
                    MessageItem message when _target is not null => AddAsync(message, stop),
                    SubscriptionsItem names => SubscribeAsync(names with { User = CanonicalUser.Require(names.User) }, stop),
                    ScriptsItem { Scripts.IsValid: true } scripts => AddScriptsAsync(CanonicalUser.Require(scripts.User), scripts.Scripts, stop),
                    _ => throw new IOException("This is no backup of users' mail."),
                });
            }

            await EndAsync(stop);
        }
        finally
        {
            _waiting.ForEach(one => one.Draft.Dispose());
            await (_target?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    private async Task BeginAsync(MailboxItem source, CancellationToken stop)
    {
        await EndAsync(stop);
        var mail = await engine.OpenUserAsync(source.User, stop);
        if (!MailboxName.TryNormalize(source.Name, out var name))
        {
            throw new StoreFaultException(StoreFaultKind.Limit, $"{source.User} has a mailbox whose name this store cannot use; rename it.");
        }

        (_wantedUidValidity, _messagesBefore) = (source.UidValidity, counts.Messages);

        // A UIDNEXT or UIDVALIDITY near its maximum would leave no values for new messages and mailboxes. Such a mailbox gets a new UIDVALIDITY and new UIDs.
        if (source.UidNext > MaxNumber || source.UidValidity > Math.Max(MaxNumber, _parts.Base.Time.GetUtcNow().ToUnixTimeSeconds()))
        {
            source = source with { UidValidity = 0 };
        }

        await mail.CreateAsync(name, source.SpecialUse, stop);
        await _parts.ChangeUserAsync(source.User, (group, user) => TakeUidValidity(group, user, name, source.UidValidity), stop);
        _target = (OpenMailbox?)await mail.OpenAsync(name, stop)
            ?? throw new StoreFaultException(StoreFaultKind.MailboxGone, "A mailbox was deleted meanwhile.");
        _present = _target.Snapshot.Messages.GroupBy(KeyOf, message => message.Uid).ToDictionary(same => same.Key, same => same.ToList());
        _source = source;
        counts.Mailboxes++;
    }

    private static bool TakeUidValidity(CommitGroup group, UserState user, string name, uint uidValidity)
    {
        group.MustServe(user.Name);

        // No two mailboxes of a user may have the same UIDVALIDITY, because MAILBOXID is made from it. If another mailbox already has the imported value but
        // has never had a message, that other mailbox gets a new UIDVALIDITY.
        var twins = user.PendingMailboxes.Where(pair => pair.Value.Mailbox?.UidValidity == uidValidity).ToList();
        if (uidValidity == 0 || !IsUnused(user.PendingMailboxes.GetValueOrDefault(name)) || twins.Exists(twin => twin.Key == name || !IsUnused(twin.Value)))
        {
            return false;
        }

        group.RaiseUidValidity(uidValidity);
        group.Touch(user);
        twins.ForEach(twin => Renew(twin.Key, null));
        Renew(name, uidValidity);
        return true;

        static bool IsUnused(MailboxNode? node) => node is { Mailbox.PendingCounters.UidNext: 1 };

        void Renew(string unused, uint? value)
        {
            var node = user.PendingMailboxes[unused];
            group.ReleaseMailbox(node.Mailbox!);
            user.PendingMailboxes = user.PendingMailboxes.SetItem(unused, node with { Mailbox = group.NewMailbox(value) });
        }
    }

    private async Task AddAsync(MessageItem message, CancellationToken stop)
    {
        var draft = (MessageDraft)await engine.BeginMessageAsync(stop);
        _waiting.Add((draft, new(message.Uid, 0, message.Flags, Keywords.From(message.Keywords, ushort.MaxValue), message.InternalDate, 0)));
        var lines = new CrlfWriter(draft);
        using var buffer = MemoryPool<byte>.Shared.Rent(64 * 1024);
        while (await message.Content!.ReadAsync(buffer.Memory, stop) is > 0 and var read)
        {
            await (message.HasCrlf ? draft.WriteAsync(buffer.Memory[..read], stop) : lines.WriteAsync(buffer.Memory[..read], stop));
        }

        var entry = _waiting[^1].Entry with { Size = draft.Size };
        _waiting[^1] = (draft, entry);
        await draft.CompleteAsync(stop);
        if (_present.TryGetValue(KeyOf(entry), out var uids) && FindEqual(uids, draft, entry.Uid) is { } equal)
        {
            uids.Remove(equal);
            _waiting.RemoveAt(_waiting.Count - 1);
            draft.Dispose();
            counts.Skipped++;
            return;
        }

        if (_waiting.Count == Together)
        {
            await WriteAsync(uidNext: 0, stop);
        }
    }

    // Returns the UID of a message with the same content as the draft, or null. The UID "likely" is tried first, because a restored message usually keeps its
    // UID.
    private uint? FindEqual(List<uint> uids, MessageDraft draft, uint likely)
    {
        using var content = draft.OpenContent();
        var digest = SHA256.HashData(content);
        foreach (var uid in uids.Contains(likely) ? uids.Prepend(likely) : uids)
        {
            using var other = _parts.OpenContent(_target!.State, uid);
            if (other is not null && SHA256.HashData(other).AsSpan().SequenceEqual(digest))
            {
                return uid;
            }
        }

        return null;
    }

    private async Task EndAsync(CancellationToken stop)
    {
        if (_target is not null)
        {
            await WriteAsync(_source!.UidNext, stop);
            counts.Renumbered += _wantedUidValidity != 0 && _wantedUidValidity != _target.UidValidity && counts.Messages > _messagesBefore ? 1 : 0;
            await _target.DisposeAsync();
            _target = null;
        }
    }

    private async Task WriteAsync(uint uidNext, CancellationToken stop)
    {
        await Task.WhenAll(_waiting.Where(one => _parts.Contents.NeedsPreparing(one.Draft, 1)).Select(one => _parts.PrepareAsync(one.Draft)));
        var mailbox = _target!.State;
        await _parts.Committer.SubmitAsync(
            group =>
            {
                group.MustServe(_source!.User);
                mailbox.MustExist();
                var links = _waiting.ConvertAll(one => group.AddLink(one.Draft));
                foreach ((var link, (var draft, var entry)) in links.Zip(_waiting))
                {
                    SkipTo(entry.Uid);
                    group.SetStructure(link, draft.StructureRecord);
                    AddMessages.Add(group, mailbox, link, entry, mailbox.NextModSeq());
                }

                SkipTo(uidNext);
                return true;

                void SkipTo(uint uid)
                {
                    if (mailbox.UidValidity == _source.UidValidity && uid > mailbox.PendingCounters.UidNext && uid <= MaxNumber)
                    {
                        group.Touch(mailbox);
                        mailbox.PendingCounters = mailbox.PendingCounters with { UidNext = uid };
                        mailbox.NextModSeq();
                    }
                }
            },
            stop);
        _waiting.ForEach(one => one.Draft.Dispose());
        _waiting.ForEach(one => counts.Add(one.Entry.Size));
        _waiting.Clear();
    }

    private async Task SubscribeAsync(SubscriptionsItem subscriptions, CancellationToken stop)
    {
        var mail = await engine.OpenUserAsync(subscriptions.User, stop);
        foreach (var name in subscriptions.Names.Where(name => MailboxName.TryNormalize(name, out _)))
        {
            await mail.SetSubscribedAsync(name, subscribed: true, stop);
        }
    }

    // Imports Sieve scripts. The user's existing scripts are kept, and so is the choice of the active one. Scripts that the user lacks are added, until the
    // user has the maximum number of scripts.
    private async Task AddScriptsAsync(string user, UserScripts saved, CancellationToken stop)
    {
        await engine.OpenUserAsync(user, stop);
        await _parts.FilterChanges.ChangeScriptsAsync(user, own => own.Texts.IsEmpty ? saved : own with
        {
            Texts = own.Texts.AddRange(saved.Texts.Where(script => !own.Texts.ContainsKey(script.Key)).Take(UserScripts.MaxCount - own.Texts.Count)),
        });
    }

    private static (long Size, long Seconds) KeyOf(MessageEntry message) => (message.Size, message.InternalDate.ToUnixTimeSeconds());
}
