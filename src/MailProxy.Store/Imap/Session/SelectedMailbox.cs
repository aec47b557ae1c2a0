namespace MailProxy.Store.Imap.Session;

/// <summary>
/// The selected mailbox as the client knows it. Sequence numbers count the messages that the client has been told of (RFC 9051 2.3.1.2), even if some of them
/// are gone. The client gets every change once. An EXPUNGE is sent only when the protocol allows it (RFC 9051 7.5.1).
/// </summary>
internal sealed class SelectedMailbox : IAsyncDisposable
{
    private readonly RecentMessages _recent = new();
    private readonly KnownKeywords _keywords;

    // Messages that the current command has read again to send their flags. The key is the message's index. These entries are newer than those in Messages.
    private Dictionary<int, StoredMessage>? _refreshed;
    private MailboxSnapshot _seen;

    /// <summary>Disposing this object also disposes the mailbox.</summary>
    public SelectedMailbox(IMailbox mailbox, bool isReadOnly)
    {
        (Mailbox, IsReadOnly, _seen) = (mailbox, isReadOnly, mailbox.Snapshot);
        (Messages, ToldModSeq) = (_seen.Messages, _seen.HighestModSeq);
        _keywords = new(mailbox.ListedKeywords);
        TakeRecent(_seen);
        foreach (var chunk in Messages.Chunks)
        {
            foreach (ref readonly var message in chunk.AsSpan())
            {
                if (!message.Entry.Keywords.IsEmpty)
                {
                    _keywords.Add(message.Entry);
                }
            }
        }

        _keywords.AddEarlier();
    }

    public IMailbox Mailbox { get; }

    /// <summary>True if the mailbox was opened with EXAMINE.</summary>
    public bool IsReadOnly { get; }

    /// <summary>
    /// True if a search could not read a message. This can happen when a message was just expunged, but the mailbox's snapshot still lists it.
    /// </summary>
    public bool HasMissedMessage { get; set; }

    /// <summary>The latest snapshot whose changes were sent to the client.</summary>
    public MailboxSnapshot Seen => _seen;

    /// <summary>The messages as the client knew them after the last command.</summary>
    public MessageList Messages { get; private set; }

    /// <summary>The highest mod-sequence up to which the client knows all changes, expunges included.</summary>
    public ulong ToldModSeq { get; private set; }

    public bool HasPendingExpunges { get; private set; }

    /// <summary>The searches whose results are kept up to date (RFC 5267 4.3).</summary>
    public List<Search.SearchContext> Contexts { get; } = [];

    /// <summary>The number of messages that the client knows of.</summary>
    public int Count => Messages.Length;

    public int RecentCount => _recent.Ranges.Sum(range => Messages.FirstAtLeast(range.End) - Messages.FirstAtLeast(range.First));

    /// <summary>Returns a message by its index, which is its sequence number minus one.</summary>
    public MessageEntry this[int index] => _refreshed is not null && _refreshed.TryGetValue(index, out var message) ? message.Entry : Messages[index];

    public bool IsRecent(MessageEntry message) => _recent.Contains(message.Uid);

    /// <summary>Returns the flags that a message has in this session, without parentheses.</summary>
    public string Flags(MessageEntry message) => FlagText.Format(message, IsRecent(message));

    /// <summary>Returns the indexes of the messages in a set, in ascending order. Messages that do not exist are left out.</summary>
    public List<int> Resolve(ImapSequenceSet set, bool byUid) =>
        [.. IndexRanges(set, byUid).SelectMany(range => Enumerable.Range(range.First, range.End - range.First))];

    /// <summary>Like <see cref="Resolve"/>, but returns ranges. End is the first index after a range, and no range is empty.</summary>
    public IEnumerable<(int First, int End)> IndexRanges(ImapSequenceSet set, bool byUid) => set
        .Ranges(Count == 0 ? 0 : byUid ? Messages[Count - 1].Uid : (uint)Count)
        .Select(range => byUid
            ? (First: Messages.FirstAtLeast(range.First), End: range.Last == uint.MaxValue ? Count : Messages.FirstAtLeast(range.Last + 1))
            : (First: (int)Math.Min(range.First - 1, (uint)Count), End: (int)Math.Min(range.Last, (uint)Count)))
        .Where(range => range.First < range.End);

    /// <summary>Returns the index of the message with this UID, or -1 if there is none.</summary>
    public int IndexOf(uint uid) => Messages.IndexOf(uid);

    /// <summary>Updates this session's view of one message from the engine. Sends nothing to the client. Returns false if the message is gone.</summary>
    public bool Refresh(int index)
    {
        var messages = Mailbox.Snapshot.Messages;
        var now = messages.IndexOf(Messages[index].Uid);
        if (now >= 0)
        {
            (_refreshed ??= [])[index] = messages.At(now);
            _keywords.Add(messages[now]);
        }

        return now >= 0;
    }

    /// <summary>
    /// Writes FLAGS and PERMANENTFLAGS if there are new keywords. Call this before messages with new keywords are sent.
    /// </summary>
    /// <param name="always">True to write FLAGS and PERMANENTFLAGS even if there are no new keywords.</param>
    public void WriteKeywords(ImapConnection client, bool always = false)
    {
        if (always || _keywords.HasNew)
        {
            client.Write(_keywords.Describe(IsReadOnly));
        }
    }

    /// <summary>
    /// Writes untagged responses for all changes, and returns the changes. An expunge that cannot be reported yet is neither written nor returned.
    /// </summary>
    /// <param name="mayExpunge">False for FETCH, STORE and SEARCH, during which sequence numbers must not change.</param>
    public IReadOnlyList<MessageChange> WriteChanges(ImapSession session, bool mayExpunge)
    {
        var now = Mailbox.Snapshot;
        if (ReferenceEquals(now, _seen) && !(HasPendingExpunges && mayExpunge) && _refreshed is null)
        {
            return [];
        }

        var later = now.Messages;
        var changes = Messages.ChangesTo(later).ToList();
        var gone = changes.FindAll(change => change.After < 0);
        HasPendingExpunges = gone.Count > 0 && !mayExpunge;
        var text = new StringBuilder();
        if (HasPendingExpunges)
        {
            later = later.With(gone.Select(change => KeyValuePair.Create(
                change.Message.Entry.Uid, (StoredMessage?)(_refreshed?.GetValueOrDefault(change.Before, change.Message) ?? change.Message))));
            changes = [.. Messages.ChangesTo(later)];
        }
        else
        {
            ToldModSeq = now.HighestModSeq;
            WriteExpunges(gone, text, session.IsQresync);
        }

        foreach (var (before, after, (entry, _)) in changes.Where(change => change.After >= 0))
        {
            _keywords.Add(entry);
            if (before >= 0 && this[before].ModSeq != entry.ModSeq && session.Notifier is not { HidesFlagChanges: true })
            {
                text.Append(CultureInfo.InvariantCulture, $"* {after + 1} FETCH (UID {entry.Uid} FLAGS ({Flags(entry)})");
                text.Append(session.IsCondstore ? string.Create(CultureInfo.InvariantCulture, $" MODSEQ ({entry.ModSeq}))\r\n") : ")\r\n");
            }
        }

        (Messages, _seen, _refreshed) = (later, now, null);

        // New messages always get higher UIDs, so they come last.
        if (changes is [.., { Before: < 0 }])
        {
            TakeRecent(now);
            text.Append(CultureInfo.InvariantCulture, $"* {Count} EXISTS\r\n* {RecentCount} RECENT\r\n");
        }
        else if (!HasPendingExpunges && gone.Exists(change => IsRecent(change.Message.Entry)))
        {
            // RECENT is sent again after a \Recent message was expunged. The client may not know which messages were \Recent, so it cannot adjust the count
            // itself (RFC 3501 7.3.2).
            text.Append(CultureInfo.InvariantCulture, $"* {RecentCount} RECENT\r\n");
        }

        WriteKeywords(session.Client);
        session.Client.Write(text.ToString());
        return changes;
    }

    public ValueTask DisposeAsync() => Mailbox.DisposeAsync();

    private void WriteExpunges(List<MessageChange> gone, StringBuilder text, bool asVanished)
    {
        // REMOVEFROM must come while the sequence numbers are still valid (RFC 5267 4.3.4).
        Contexts.ForEach(context => text.Append(context.Remove(gone)));
        if (asVanished && gone.Count > 0)
        {
            text.Append("* VANISHED ").Append(ImapSequenceSet.Format(gone.Select(change => change.Message.Entry.Uid))).Append("\r\n");
            return;
        }

        // The last message is expunged first, so that the sequence numbers of the other messages stay valid.
        for (var i = gone.Count - 1; i >= 0; i--)
        {
            text.Append(CultureInfo.InvariantCulture, $"* {gone[i].Before + 1} EXPUNGE\r\n");
        }
    }

    // Messages stay \Recent for other sessions if the mailbox was opened with EXAMINE (RFC 3501 6.3.2).
    private void TakeRecent(MailboxSnapshot now) => _recent.Add(IsReadOnly ? Mailbox.FirstRecent : Mailbox.TakeRecent(now.UidNext), now.UidNext);
}
