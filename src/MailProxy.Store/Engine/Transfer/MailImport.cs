using MailProxy.Store.Engine.Filters;
using MailProxy.Store.Imap.Append;
using MailProxy.Store.Imap.Commands;

namespace MailProxy.Store.Engine.Transfer;

/// <summary>
/// Imports mail into a store, and deletes nothing. If the target mailbox has never had a message, it adopts the imported UIDVALIDITY and UIDs. A message is
/// skipped if its mailbox already has one with the same date and content, so an import is idempotent. A damaged message gets the content of
/// its imported copy.
/// </summary>
internal sealed class MailImport(StoreEngine engine, TransferCounts counts)
{
    // The maximum number of messages that are written with one sync.
    private const int Together = 64;

    private const uint MaxNumber = Setback.MaxUid;

    private readonly StoreParts _parts = engine.Parts;
    private readonly ImportRefusals _refusals = new(counts);
    private readonly List<(MessageDraft Draft, MessageEntry Entry)> _waiting = [];
    private Dictionary<(long Size, long Seconds), List<uint>> _present = [];
    private MailboxItem? _source;
    private OpenMailbox? _target;
    private uint _wantedUidValidity;
    private long _messagesBefore;
    private MessageHealing? _healing;
    private Departure? _departure;

    // The current user's mailboxes whose UIDNEXT goes up to their floor when all their messages have come.
    private readonly HashSet<MailboxState> _closing = [];

    /// <summary>True to keep a script that differs from the user's script of the same name, under another name.</summary>
    public bool KeepsOtherScripts { get; init; }

    /// <summary>True to name a refused user or mailbox in the counts, and go on.</summary>
    public bool PassesRefusals { get; init; }

    /// <summary>True to skip a message if any mailbox of the user has its content.</summary>
    public bool LooksEverywhere { get; init; }

    /// <summary>Reads a message into a draft, which the caller must dispose.</summary>
    public static async Task<MessageDraft> ReceiveAsync(StoreEngine engine, MailItem message, CancellationToken stop)
    {
        var draft = (MessageDraft)await engine.BeginMessageAsync(stop);
        try
        {
            var lines = message is MessageItem { HasCrlf: false } ? new CrlfWriter(draft) : null;
            using var buffer = MemoryPool<byte>.Shared.Rent(64 * 1024);
            while (await message.Content!.ReadAsync(buffer.Memory, stop) is > 0 and var read)
            {
                await (lines?.WriteAsync(buffer.Memory[..read], stop) ?? draft.WriteAsync(buffer.Memory[..read], stop));
            }

            await draft.CompleteAsync(stop);
            return draft;
        }
        catch
        {
            draft.Dispose();
            throw;
        }
    }

    /// <exception cref="StoreFaultException">The store has refused an item. All earlier items are imported.</exception>
    public async Task RunAsync(IAsyncEnumerable<MailItem> items, CancellationToken stop)
    {
        try
        {
            await foreach (var item in items.Where(item => !counts.TryNote(item)).WithCancellation(stop))
            {
                if (item is MailboxItem next)
                {
                    await EndBeforeAsync(next.User, stop);
                }

                if (_refusals.Admits(item))
                {
                    await TryAsync(() => ImportAsync(item, stop), isOfMailbox: item is MailboxItem or MessageItem);
                }
            }

            await EndBeforeAsync(nextUser: null, stop);
        }
        finally
        {
            await DropMailboxAsync();
            _healing?.Dispose();
        }
    }

    private Task ImportAsync(MailItem item, CancellationToken stop) => item switch
    {
        MailboxItem mailbox => BeginAsync(mailbox with { User = CanonicalUser.Require(mailbox.User) }, stop),
        MessageItem message when _target is not null => AddAsync(message, stop),
        SubscriptionsItem names => SubscribeAsync(names with { User = CanonicalUser.Require(names.User) }, stop),
        ScriptsItem { Scripts.IsValid: true } scripts => AddScriptsAsync(CanonicalUser.Require(scripts.User), scripts.Scripts, stop),
        FlagsItem flags => PutBackRows.FlagsAsync(_parts, flags with { User = CanonicalUser.Require(flags.User) }, stop),
        ArchivedItem { User: not null, Content: not null } archived => PutBackRows.ArchivedAsync(engine, archived, stop),
        _ => throw new IOException("This is no backup of users' mail."),
    };

    private async Task EndBeforeAsync(string? nextUser, CancellationToken stop)
    {
        await TryAsync(() => EndAsync(stop), isOfMailbox: true);
        if (!string.Equals(_healing?.User, nextUser, StringComparison.OrdinalIgnoreCase))
        {
            await TryAsync(() => EndUserAsync(stop), isOfMailbox: false);
            DropUser();
        }
    }

    private async Task TryAsync(Func<Task> step, bool isOfMailbox)
    {
        try
        {
            await step();
        }
        catch (StoreFaultException fault) when (PassesRefusals && ImportRefusals.CanPass(fault))
        {
            // A mailbox of the user before may still be open, if the refused user has only subscriptions or scripts.
            var isOfOpenUser = ImportRefusals.IsOfUser(fault) && fault.User == _healing?.User;
            _refusals.Note(fault, isOfMailbox);
            if (isOfMailbox || isOfOpenUser)
            {
                await DropMailboxAsync();
            }

            if (isOfOpenUser)
            {
                DropUser();
            }
        }
    }

    private async Task DropMailboxAsync()
    {
        _waiting.ForEach(one => one.Draft.Dispose());
        _waiting.Clear();
        await (_target?.DisposeAsync() ?? ValueTask.CompletedTask);
        _target = null;
    }

    private void DropUser()
    {
        _closing.Clear();
        _healing?.Dispose();
        (_healing, _departure) = (null, null);
    }

    private void BeginUser(string user, Departure? departure)
    {
        engine.MustServe(user);
        _healing = MessageHealing.For(_parts, user);
        if (departure is not null && _parts.Users.Read(user, state => !state.Mailboxes.IsEmpty))
        {
            // The store has been serving this user, so it may know better than the routes.
            counts.Problems.Add(
                $"{user} seems to live at {departure.To.Store}, but had mail here, and is still served here. Run mailproxy locate {ShellWord.Of(user)}");
            return;
        }

        _departure = departure;
    }

    private async Task BeginAsync(MailboxItem source, CancellationToken stop)
    {
        if (_healing?.User != source.User)
        {
            DropUser();
            BeginUser(source.User, source.Departure);
        }

        var mail = await engine.OpenUserAsync(source.User, stop);
        if (!MailboxName.TryNormalize(source.Name, out var name))
        {
            throw new StoreFaultException(StoreFaultKind.Limit, $"{source.User} has a mailbox whose name this store cannot use; rename it.");
        }

        (_wantedUidValidity, _messagesBefore) = (source.UidValidity, counts.Messages);

        // A UIDNEXT or UIDVALIDITY near its maximum would leave no values for new messages and mailboxes. Such a mailbox gets a new UIDVALIDITY and new UIDs.
        var now = _parts.Time.GetUtcNow();
        var floor = source.UidNext + Setback.UidsIn(now - (source.Time ?? Setback.LongAgo));
        if (floor > MaxNumber || source.UidValidity > Math.Max(MaxNumber, now.ToUnixTimeSeconds()))
        {
            source = source with { UidValidity = 0 };
        }

        await mail.CreateAsync(name, source.SpecialUse, stop);
        await _parts.ChangeUserAsync(
            source.User,
            (group, user) =>
            {
                ImportedNumbers.TakeUidValidity(group, user, name, source.UidValidity);
                if (source.Uidls is not null && _parts.Filters.ReadUidls(source.User) is null)
                {
                    Filters.FilterRows.WriteUidls(group, source.User, source.Uidls);
                }

                var mailbox = user.PendingMailboxes.GetValueOrDefault(name)?.Mailbox;
                return ImportedNumbers.SkipNumbers(group, mailbox, source, (uint)floor, Setback.ModSeqAt(now));
            },
            stop);
        _target = (OpenMailbox?)await mail.OpenAsync(name, stop)
            ?? throw new StoreFaultException(StoreFaultKind.MailboxGone, "A mailbox was deleted meanwhile.");
        _present = _target.Snapshot.Messages.GroupBy(KeyOf, message => message.Uid).ToDictionary(same => same.Key, same => same.ToList());
        _source = source;
        _ = source.MayGrow != true && _target.State.Counters.FreeUid > _target.State.Counters.UidNext && _target.UidValidity == source.UidValidity
            && _closing.Add(_target.State);
        counts.Mailboxes++;
    }

    private async Task EndUserAsync(CancellationToken stop)
    {
        if (_closing.Count > 0)
        {
            await _parts.Committer.SubmitAsync(
                group =>
                {
                    group.MustServe(_healing!.User);

                    // A mailbox that has never had a message can still take the UIDs of a later backup.
                    foreach (var mailbox in _closing.Where(mailbox => mailbox.PendingCounters.UidNext > 1))
                    {
                        group.Touch(mailbox);
                        mailbox.PendingCounters = mailbox.PendingCounters with { UidNext = mailbox.PendingCounters.FreeUid };
                        mailbox.NextModSeq();
                    }

                    return true;
                },
                stop);
        }

        if (_departure is not null)
        {
            await RestoredFence.SetAsync(_parts, _healing!.User, _departure, stop);
            counts.OldCopies++;
        }
    }

    private async Task AddAsync(MessageItem message, CancellationToken stop)
    {
        MessageEntry entry;
        MessageDraft draft;
        try
        {
            entry = new(message.Uid, 0, message.Flags, Keywords.From(message.Keywords, ushort.MaxValue), message.InternalDate, 0);
            draft = await ReceiveAsync(engine, message, stop);
        }
        catch (StoreFaultException error) when (error.Kind == StoreFaultKind.Limit)
        {
            counts.Damaged.Add(new(_source!.User, _source.Name, message.Uid, error.Message));
            return;
        }

        _waiting.Add((draft, entry = entry with { Size = draft.Size }));
        var healed = await _healing!.HealAsync(draft, message, _wantedUidValidity, stop);
        counts.Healed += healed;
        var equal = _present.TryGetValue(KeyOf(entry), out var uids) ? FindEqual(uids, draft, entry.Uid) : null;
        if (equal is not null || healed > 0 || (LooksEverywhere && _healing.Has(draft.Size, MessageHealing.DigestOf(draft))))
        {
            uids?.Remove(equal ?? 0);
            _waiting.RemoveAt(_waiting.Count - 1);
            draft.Dispose();
            counts.Skipped += healed > 0 ? 0 : 1;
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
        var digest = MessageHealing.DigestOf(draft);
        foreach (var uid in uids.Contains(likely) ? uids.Prepend(likely) : uids)
        {
            if (MessageHealing.DigestOf(_parts, _target!.State, uid).AsSpan().SequenceEqual(digest))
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
                    group.SetStructure(link, draft.StructureRecord);
                    AddMessages.Add(group, mailbox, link, entry, mailbox.NextModSeq(), IsFree(entry.Uid) && entry.Uid < _source.UidNext ? entry.Uid : null);
                }

                if (IsFree(uidNext) && uidNext > mailbox.PendingCounters.UidNext)
                {
                    group.Touch(mailbox);
                    mailbox.PendingCounters = mailbox.PendingCounters with { UidNext = uidNext };
                    mailbox.NextModSeq();
                }

                return true;

                bool IsFree(uint uid) => mailbox.UidValidity == _source.UidValidity && uid >= mailbox.PendingCounters.UidNext;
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
            Texts = own.Texts.AddRange(saved.Texts
                .Select(script => KeepsOtherScripts && own.Texts.ContainsKey(script.Key) && !own.Texts.ContainsValue(script.Value)
                    ? new($"set aside {Crc32C.Of(Encoding.UTF8.GetBytes(script.Value)):x8}", script.Value) : script)
                .Where(script => !own.Texts.ContainsKey(script.Key)).DistinctBy(script => script.Key).Take(UserScripts.MaxCount - own.Texts.Count)),
        });
    }

    private static (long Size, long Seconds) KeyOf(MessageEntry message) => (message.Size, message.InternalDate.ToUnixTimeSeconds());
}
