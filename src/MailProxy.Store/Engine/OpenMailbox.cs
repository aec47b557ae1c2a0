namespace MailProxy.Store.Engine;

/// <summary>A mailbox that a session has opened.</summary>
internal sealed class OpenMailbox : IMailbox
{
    private readonly StoreParts _parts;
    private readonly UserState _user;
    private readonly MailboxState _state;
    private int _disposed;

    /// <summary>
    /// Before this call, <paramref name="user"/> and <paramref name="state"/> must be loaded into memory. Disposing this object releases both.
    /// </summary>
    public OpenMailbox(StoreParts parts, UserState user, MailboxState state, string name)
    {
        _parts = parts;
        _user = user;
        _state = state;
        Name = name;
        state.Changed += RaiseChanged;
    }

    public event Action? Changed;

    public string Name { get; }

    public uint UidValidity => _state.UidValidity;

    public MailboxState State => _state;

    public ListedKeywords ListedKeywords => _state.ListedKeywords;

    public MailboxSnapshot Snapshot => _state.Snapshot;

    public uint FirstRecent => _state.Counters.FirstRecent;

    public uint TakeRecent(uint uidNext)
    {
        var first = _state.TakeRecent(uidNext);
        if (first < uidNext)
        {
            _parts.Users.Retain(_user);
            _parts.Committer.Submit(new BackgroundChange(group => group.NoteRecent(_state), () => _parts.Users.Release(_user)));
        }

        return first;
    }

    public async ValueTask<uint> AppendAsync(
        IMessageDraft draft, MessageFlags flags, IReadOnlyList<string> keywords, DateTimeOffset internalDate, CancellationToken cancellationToken)
        => (await AppendAsync([new(draft, flags, keywords, internalDate)], null, cancellationToken))[0];

    public async ValueTask<IReadOnlyList<uint>> AppendAsync(
        IReadOnlyList<NewMessage> messages, (IMailbox Mailbox, uint Uid)? replaced, CancellationToken cancellationToken)
    {
        List<MessageDraft> drafts = [.. messages.Select(message => (MessageDraft)message.Draft)];
        List<MessageEntry> entries = [.. messages.Select(message => new MessageEntry(
            0, 0, message.Flags, Keywords.From(message.Keywords, _parts.Options.MaxKeywords), message.InternalDate, message.Draft.Size))];
        var source = ((OpenMailbox?)replaced?.Mailbox)?.State;
        var repeat = RepeatedAppend.Of(_parts, _user.Name, _state, drafts, entries);
        var (uids, mustWarn) = await SubmitAsync(
            group =>
            {
                if (replaced is null && repeat?.FindEarlier(group) is { } earlier)
                {
                    return (earlier, false);
                }

                source?.MustExist();
                var old = source?.FindPending(replaced!.Value.Uid, group.Database)?.Entry;
                var added = new Usage(entries.Count - (old is null ? 0 : 1), entries.Sum(entry => entry.Size) - (old?.Size ?? 0));
                _parts.Quotas.MustHaveRoom(group, _user, added);
                var uids = AddMessages.Append(group, drafts, _state, entries, () => _parts.Archive.Add(group, [.. drafts], [_user.Name]));
                _ = old is { Uid: var uid } ? TransferMessages.Expunge(group, source!, [uid]) : null;
                repeat?.Record(group, uids);
                return (uids, _parts.Quotas.NeedsWarning(group, _user, added.Octets));
            },
            cancellationToken,
            drafts);
        await (mustWarn ? _parts.Quotas.WarnAsync(_user.Name) : Task.CompletedTask);
        return uids;
    }

    public async ValueTask<IReadOnlyList<uint>> StoreFlagsAsync(
        IReadOnlyList<uint> uids,
        FlagChange change,
        MessageFlags flags,
        IReadOnlyList<string> keywords,
        ulong? unchangedSince,
        CancellationToken cancellationToken)
    {
        var most = _parts.Options.MaxKeywords;
        var words = Keywords.From(keywords, most);
        return await SubmitAsync(
            group => ChangeFlags.Apply(group, _state, uids, change, flags, words, unchangedSince, most), cancellationToken);
    }

    public async ValueTask<CopyResult?> CopyAsync(IReadOnlyList<uint> uids, string targetName, CancellationToken cancellationToken)
        => MailboxName.TryNormalize(targetName, out var target)
            ? await SubmitAsync(group => TransferMessages.Copy(group, _parts.Quotas, _user, _state, uids, target), cancellationToken)
            : null;

    public async ValueTask<CopyResult?> MoveAsync(IReadOnlyList<uint> uids, string targetName, CancellationToken cancellationToken)
        => MailboxName.TryNormalize(targetName, out var target)
            ? await SubmitAsync(group => TransferMessages.Move(group, _user, _state, uids, target), cancellationToken)
            : null;

    public async ValueTask<IReadOnlyList<uint>> ExpungeAsync(IReadOnlyList<uint> uids, CancellationToken cancellationToken)
        => await SubmitAsync(group => TransferMessages.Expunge(group, _state, uids), cancellationToken);

    public async ValueTask<MessageStructure?> ReadStructureAsync(uint uid, CancellationToken cancellationToken)
    {
        if (_state.Find(uid, _parts.Database) is not { } message
            || _parts.Database.Get(StoreTable.Structures, StoreKeys.Number(message.Link)) is not { } record)
        {
            return null;
        }

        return StructureRow.IsOld(record) ? await RenewStructureAsync(uid, message.Link, cancellationToken) : StructureRow.Read(record);
    }

    public int ReadEnvelopes(MessageList messages, IReadOnlyList<int> indexes, Action<int, ReadOnlySpan<byte>> each) =>
        MailboxRows.ReadEnvelopes(_parts.Database, [.. indexes.Select(index => messages.At(index).Link)], each);

    public byte[]? ReadDigest(uint uid)
    {
        using var digests = new ContentDigests(_parts);
        return digests.Of(_state, uid);
    }

    public ValueTask<Stream?> OpenContentAsync(uint uid, CancellationToken cancellationToken) => ValueTask.FromResult(_parts.OpenContent(_state, uid));

    public ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            _state.Changed -= RaiseChanged;
            _parts.Loaded.Release(_state);
            _parts.Users.Release(_user);
        }

        return ValueTask.CompletedTask;
    }

    private async ValueTask<MessageStructure?> RenewStructureAsync(uint uid, ulong link, CancellationToken cancellationToken)
    {
        await using var content = await OpenContentAsync(uid, cancellationToken);
        if (content is null)
        {
            return null;
        }

        try
        {
            var structure = await _parts.Analyzer.AnalyzeAsync(content, cancellationToken);
            var record = StructureRow.Write(structure);
            _parts.Committer.Submit(new BackgroundChange(group => group.RenewStructure(link, record)));
            return structure;
        }
        catch (IOException error) when (error is not DamagedContentException)
        {
            throw StoreFaultException.From(error, "reading a message's structure");
        }
    }

    // Submits a change. The user's state stays in memory until the change is done, even if the session closes the mailbox earlier.
    private async Task<T> SubmitAsync<T>(Func<CommitGroup, T> change, CancellationToken cancellationToken, List<MessageDraft>? drafts = null)
    {
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        _parts.Users.Retain(_user);
        try
        {
            var links = _parts.Archive.LinksFor(1);
            return await (drafts is null
                ? _parts.Committer.SubmitAsync(Change, cancellationToken)
                : _parts.SubmitAsync(drafts[0], links, drafts.Count == 1 ? null : () => PrepareLater(drafts, links), Change, cancellationToken));
        }
        finally
        {
            _parts.Users.Release(_user);
        }

        T Change(CommitGroup group)
        {
            group.MustServe(_user.Name);
            return change(group);
        }
    }

    private void PrepareLater(List<MessageDraft> drafts, int links) =>
        drafts[1..].FindAll(draft => _parts.Contents.NeedsPreparing(draft, links)).ForEach(_parts.Contents.Prepare);

    private void RaiseChanged() => Changed?.Invoke();
}
