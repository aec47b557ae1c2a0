using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Moves;

/// <summary>
/// One pull, which brings the copy of a user's mail up to date with the source store. Only missing mail is fetched, so another pull can continue after a crash,
/// or fetch the last changes. A pull reads the mailbox names and their counters (such as UIDNEXT), and then the changes of each mailbox. It then reads the
/// names and counters again, to see whether the mail may have changed during the pull. At the end, one durable change records what the copy contains.
/// </summary>
/// <param name="source">The store from which the mail is copied.</param>
/// <param name="staged">The copy of the user's mail in this store.</param>
/// <param name="connections">The number of messages that are fetched at the same time.</param>
/// <param name="deliveriesSince">
/// Records of deliveries before this time are not copied. Pass the previous pull's <see cref="DeliveriesSince"/>, or 0 for the first pull.
/// </param>
internal sealed class UserPull(StoreEngine engine, PullSource source, StagedCopy staged, PullCounts counts, int connections, long deliveriesSince)
{
    // The number of attempts to fetch a message. A second attempt helps after a broken connection or a single read error.
    private const int Attempts = 2;

    // These limits protect against a faulty source store. MaxStoreId limits the length of that store's id. MaxNames limits the number of a user's mailbox
    // names, and is ten times the default of StoreOptions.MaxMailboxes.
    private const int MaxStoreId = 255;
    private const int MaxNames = 100_000;

    // The maximum number of delivery records that are copied, which is enough for two deliveries a second for a day. These records let the store recognize a
    // repeated message. If a record is not copied and the sender repeats the message after the move, the message is stored twice.
    private const int MaxDeliveries = 200_000;

    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(60);

    // When a pull asks for recent deliveries, it overlaps the previous pull by this many seconds. The overlap catches deliveries that were stored just after
    // the previous answer. It also helps if the source store's clock was set back.
    private const long ClockMargin = 60;

    // Stands for the run of a source that was restarted during the pull.
    private const string TwoRuns = "";

    private bool _hasChanged;

    /// <summary>True to leave damaged messages out. Otherwise the pull fails, after it has found them all.</summary>
    public bool SkipsDamaged { get; init; }

    /// <summary>The move's next pull needs the deliveries from this time on. The unit is seconds since 1970, by the source store's clock.</summary>
    public long DeliveriesSince { get; private set; }

    /// <summary>
    /// Copies the missing mail. If the copy was completed during a hold (a pause in serving the user), returns the hold's id. Otherwise, or if the mail may
    /// have changed during the pull, returns null. Another pull must then follow.
    /// </summary>
    public async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        var head = await source.HeadAsync(cancellationToken);
        Check(head);
        await staged.BindAsync(head, cancellationToken);
        var hasRestarted = staged.ReadNames() is { } last && last.Run != head.Run;
        var mailboxes = head.Names.Where(name => name.Mailbox != 0).ToList();
        counts.MailboxesTotal = mailboxes.Count;
        var ends = new Dictionary<ulong, StagedEnd>();
        foreach (var mailbox in mailboxes)
        {
            if (await PullMailboxAsync(mailbox, hasRestarted, cancellationToken) is { } end)
            {
                ends.Add(mailbox.Mailbox, end);
            }

            counts.Mailboxes++;
        }

        if (!counts.Damaged.IsEmpty && !SkipsDamaged)
        {
            throw new PullFailedException(
                $"{counts.Damaged.Count} of the messages are damaged at the source. Put them back there with mailproxy store repair BACKUP, or leave them out with --skip-damaged.");
        }

        var deliveries = await DeliveriesAsync(cancellationToken);
        var after = await source.HeadAsync(cancellationToken);
        if (after.Run == head.Run && head.Hold is null)
        {
            PutOffRemovals(ends, after);
        }

        var hold = head.Hold is not null && head.Hold == after.Hold && !_hasChanged ? head.Hold : null;
        var names = new StagedNames(
            [.. head.Names.Select(name => new StagedName(name.Name, (SpecialUse)name.SpecialUse, name.Mailbox))], head.Subscriptions, head.LastUidValidity,
            head.Scripts, head.Answered, head.Uidls, after.Run == head.Run ? head.Run : TwoRuns);
        counts.SetAside = await staged.FinishAsync([.. ends.Values], names, deliveries, hold, !counts.Damaged.IsEmpty, cancellationToken);
        counts.Removed += ends.Values.Sum(end => end.Removed.Count);
        return hold;
    }

    /// <exception cref="PullFailedException">The store cannot keep this.</exception>
    internal static void Check(ExportHead head)
    {
        if (head.Store.Length is 0 or > MaxStoreId)
        {
            throw new PullFailedException("The source does not give its store id.");
        }

        if (head.Names.Count > MaxNames || head.Subscriptions.Count > MaxNames)
        {
            throw new PullFailedException(
                $"The source names {head.Names.Count} mailboxes and {head.Subscriptions.Count} subscriptions; at most {MaxNames} of each are accepted.");
        }

        if (head.Scripts is { IsValid: false } || !AnsweredSenders.IsValid(head.Answered ?? []))
        {
            throw new PullFailedException("The source's Sieve scripts are not valid. Check its version and its log.");
        }

        if (head.Uidls is { IsValid: false })
        {
            throw new PullFailedException("The source has POP3 ids that RFC 1939 does not allow.");
        }

        foreach (var name in head.Names.Select(name => name.Name).Concat(head.Subscriptions))
        {
            if (!MailboxName.TryNormalize(name, out var normal) || normal != name)
            {
                throw new PullFailedException("The source has a mailbox name that is not valid here.");
            }
        }

        if (head.Names.Any(
            name => !Enum.IsDefined((SpecialUse)name.SpecialUse)
                || (name.Mailbox != 0 && (name.UidNext == 0 || name.HighestModSeq == 0 || name.UidValidity == 0)))
            || head.Names.Where(name => name.Mailbox != 0).GroupBy(name => name.Mailbox).Any(same => same.Skip(1).Any())
            || head.Names.GroupBy(name => name.Name, StringComparer.Ordinal).Any(same => same.Skip(1).Any()))
        {
            throw new PullFailedException("The source's list of mailboxes is not valid. Check its version and its log.");
        }
    }

    // A message that the user has moved during this pull is not yet in its new mailbox here, and would be set aside.
    // The next pull looks at each mailbox that has changed meanwhile, and removes it then.
    private static void PutOffRemovals(Dictionary<ulong, StagedEnd> ends, ExportHead now)
    {
        foreach (var name in now.Names)
        {
            if (ends.TryGetValue(name.Mailbox, out var end) && name.HighestModSeq > end.Counters.HighestModSeq)
            {
                ends[name.Mailbox] = end with { Removed = [] };
            }
        }
    }

    // Reads only the recent deliveries that no earlier pull has copied. A day may have tens of thousands of deliveries, and the last pull must be short,
    // because the user cannot log in until it ends.
    private async Task<List<RecentDelivery>> DeliveriesAsync(CancellationToken cancellationToken)
    {
        var deliveries = new List<RecentDelivery>();
        byte[] after = [];
        for (var isFirst = true; deliveries.Count < MaxDeliveries; isFirst = false)
        {
            var page = await source.DeliveriesAsync(after, deliveriesSince, cancellationToken);
            DeliveriesSince = isFirst ? Math.Max(0, page.Now - ClockMargin) : DeliveriesSince;
            if (page.Copies.Count == 0)
            {
                break;
            }

            if (page.Copies.Any(copy => copy.Digest.Length != RecentDeliveryKeys.DigestOctets) || page.Copies[0].Digest.AsSpan().SequenceCompareTo(after) <= 0)
            {
                throw new PullFailedException("The source's list of recent deliveries is not valid. Check its version and its log.");
            }

            deliveries.AddRange(page.Copies);
            after = page.Copies[^1].Digest;
            if (page.IsLast)
            {
                break;
            }
        }

        return deliveries;
    }

    // Copies the changes of a mailbox. Returns null if the mailbox has not changed since the last pull.
    private async Task<StagedEnd?> PullMailboxAsync(ExportedName mailbox, bool comparesAll, CancellationToken cancellationToken)
    {
        var local = await staged.OpenAsync(mailbox.Mailbox, mailbox.UidValidity, cancellationToken);
        var target = new MailboxCounters(mailbox.UidNext, mailbox.HighestModSeq, mailbox.FirstRecent == 0 ? mailbox.UidNext : mailbox.FirstRecent);

        // A source that was put back may have used its UIDs and mod-sequences again, so all digests are compared.
        var mayBePutBack = comparesAll || target.UidNext < local.Counters.UidNext || target.HighestModSeq < local.Counters.HighestModSeq;
        var since = mayBePutBack || local.Counters.HighestModSeq == 1 ? 0 : local.Counters.HighestModSeq;
        if (local.Counters == target && !mayBePutBack)
        {
            return null;
        }

        ExportPage? page;
        uint after = 0;
        do
        {
            page = await source.ChangesAsync(mailbox.Mailbox, since, after, cancellationToken);
            if (page is null)
            {
                // The mailbox was deleted at the source store during the pull. The next pull removes the copy of the mailbox.
                _hasChanged = true;
                return new(local, local.Counters, []);
            }

            if (page.Messages.Count > 0)
            {
                CheckPage(page, after);
                after = page.Messages[^1].Uid;
                await TakePageAsync(mailbox, local, page, cancellationToken);
            }
            else if (!page.IsLast)
            {
                throw new PullFailedException("The source sent an empty page that is not the last. Check its version.");
            }
        }
        while (!page.IsLast);

        var uids = await source.UidsAsync(mailbox.Mailbox, cancellationToken);
        _hasChanged |= uids is null;
        var copied = staged.Uids(local);
        var removed = uids?.Missing(copied) ?? [];
        var isShort = copied.Count - removed.Count < uids?.CountBelow(mailbox.UidNext);
        if (isShort && since > 0 && !SkipsDamaged && counts.Damaged.IsEmpty)
        {
            // The mod-sequences have hidden a message.
            return await PullMailboxAsync(mailbox, comparesAll: true, cancellationToken);
        }

        return new(local, target, removed);
    }

    private static void CheckPage(ExportPage page, uint after)
    {
        var last = after;
        foreach (var message in page.Messages)
        {
            if (message.Uid <= last || message.Size < 0 || message.Digest.Length != SHA256.HashSizeInBytes)
            {
                throw new PullFailedException("The source's list of messages is not valid. Check its version and its log.");
            }

            last = message.Uid;
        }
    }

    private async Task TakePageAsync(ExportedName mailbox, MailboxState local, ExportPage page, CancellationToken cancellationToken)
    {
        // Messages that arrived after the counters were read are left to the next pull.
        var wanted = page.Messages.Where(message => message.Uid < mailbox.UidNext).ToList();
        _hasChanged |= wanted.Count != page.Messages.Count;
        var (messages, damagedBefore) = (new StagedMessage?[wanted.Count], counts.Damaged.Count);
        try
        {
            await Parallel.ForEachAsync(
                Enumerable.Range(0, wanted.Count).Where(index => (messages[index] = FindHere(local, wanted[index])) is null).ToList(),
                new ParallelOptions { MaxDegreeOfParallelism = connections, CancellationToken = cancellationToken },
                async (index, stop) =>
                {
                    try
                    {
                        var draft = await FetchAsync(mailbox, wanted[index], stop);
                        messages[index] = draft is null ? null : new(wanted[index], draft, null, null);
                    }
                    catch (DamagedContentException damage)
                    {
                        counts.Damaged.Enqueue($"{mailbox.Name}, UID {wanted[index].Uid}: {damage.Message}".ReplaceLineEndings(" "));
                    }
                });
            var staying = messages.Where(message => message is not null).Select(message => message!.Value).ToList();
            _hasChanged |= staying.Count + counts.Damaged.Count - damagedBefore != wanted.Count;
            await staged.AddAsync(local, [.. staying.Where(message => message.Present is null || staged.Differs(local, message.Message))], cancellationToken);
        }
        finally
        {
            foreach (var message in messages)
            {
                await (message?.Draft?.DisposeAsync() ?? ValueTask.CompletedTask);
            }
        }
    }

    private StagedMessage? FindHere(MailboxState local, ExportedMessage message)
    {
        if (staged.FindPresent(local, message) is { } present)
        {
            counts.Changed += staged.Differs(local, message) ? 1 : 0;
            return new(message, null, null, present);
        }

        if (staged.FindContent(message) is { } copy)
        {
            counts.Reused++;
            return new(message, null, copy, null);
        }

        return null;
    }

    // Fetches a message. Returns null if the source store has expunged the message meanwhile.
    private async Task<MessageDraft?> FetchAsync(ExportedName mailbox, ExportedMessage message, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var draft = (MessageDraft)await engine.BeginMessageAsync(cancellationToken);
            try
            {
                using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
                var isThere = await source.ReadAsync(
                    mailbox.Mailbox,
                    message.Uid,
                    async piece =>
                    {
                        if (draft.Size + piece.Length > message.Size)
                        {
                            throw new IOException("A message is longer than the source said.");
                        }

                        hash.AppendData(piece.Span);
                        await draft.WriteAsync(piece, cancellationToken);
                    },
                    Stall,
                    cancellationToken);
                if (!isThere)
                {
                    await draft.DisposeAsync();
                    return null;
                }

                if (draft.Size == message.Size && CryptographicOperations.FixedTimeEquals(hash.GetHashAndReset(), message.Digest))
                {
                    await draft.CompleteAsync(cancellationToken);
                    counts.AddFetched(draft.Size);
                    return draft;
                }

                if (attempt == Attempts)
                {
                    throw new DamagedContentException($"Its content does not match the source's digest, after {Attempts} attempts.");
                }

                await draft.DisposeAsync();
            }
            catch (PullFailedException) when (attempt < Attempts)
            {
                await draft.DisposeAsync();
            }
            catch
            {
                await draft.DisposeAsync();
                throw;
            }
        }
    }
}
