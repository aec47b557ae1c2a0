using MailProxy.Store.Imap.Commands;
using MailProxy.Store.Imap.Fetch;

namespace MailProxy.Store.Imap.Notify;

/// <summary>
/// Sends the events of NOTIFY. Events are found by comparing the mailboxes with their last known state. They are not queued, so a slow client cannot fill the
/// memory.
/// </summary>
internal sealed class Notifier : IDisposable
{
    private const NotifyEvents Arrivals = NotifyEvents.MessageNew | NotifyEvents.MessageExpunge;

    private readonly ImapSession _session;
    private readonly List<EventGroup> _groups;
    private readonly EventGroup? _selected;
    private IReadOnlyDictionary<string, MailboxMarks> _marks = FrozenDictionary<string, MailboxMarks>.Empty;
    private HashSet<string> _subscribed = [];
    private int _hasChanged;

    public Notifier(ImapSession session, List<EventGroup> groups)
    {
        (_session, _groups, _selected) = (session, groups, groups.Find(group => group.IsSelected));
        session.Mail!.Changed += NoteChange;
    }

    /// <summary>True if changes of the selected mailbox are sent between commands.</summary>
    public bool WatchesSelected => _selected is { Events: not NotifyEvents.None };

    /// <summary>True if EXPUNGE is sent between commands.</summary>
    public bool SendsExpunges => _selected is { Filter: "SELECTED" };

    public bool HidesFlagChanges => _selected?.Events.HasFlag(NotifyEvents.FlagChange) == false;

    public async ValueTask BeginAsync(bool wantsStatus)
    {
        await LookAsync();
        foreach (var (name, marks) in wantsStatus ? _marks : FrozenDictionary<string, MailboxMarks>.Empty)
        {
            // If the client asks for FlagChange events, the first STATUS includes HIGHESTMODSEQ, even if the client has not enabled CONDSTORE (RFC 5465 3.1).
            await WriteStatusAsync(name, marks, EventsOf(name), _session.IsCondstore || EventsOf(name).HasFlag(NotifyEvents.FlagChange));
        }
    }

    /// <param name="changes">The changes in the selected mailbox. The client has just been told about them.</param>
    public async ValueTask WriteAsync(IReadOnlyList<MessageChange> changes)
    {
        foreach (var change in _selected is { Items.Count: > 0 } ? changes.Where(change => change.Before < 0) : [])
        {
            await new FetchWriter(_session, _selected!.Items).WriteAsync(change.After, changed: false);
        }

        if (Interlocked.Exchange(ref _hasChanged, 0) == 0)
        {
            return;
        }

        var (before, subscribed) = (_marks, _subscribed);
        await LookAsync();
        WriteNames(before, subscribed);
        var known = before.Values.DistinctBy(marks => marks.UidValidity).ToDictionary(marks => marks.UidValidity);
        foreach (var (name, now) in _marks)
        {
            var old = known.GetValueOrDefault(now.UidValidity, new(now.UidValidity, 1, 1, 0));
            var happened = now.HighestModSeq == old.HighestModSeq ? NotifyEvents.None
                : now.UidNext == old.UidNext && now.Messages is not null && now.Messages == old.Messages ? NotifyEvents.FlagChange
                : Arrivals | NotifyEvents.FlagChange;
            await WriteStatusAsync(name, now, EventsOf(name) & happened, _session.IsCondstore);
        }
    }

    public void Dispose() => _session.Mail!.Changed -= NoteChange;

    private void NoteChange() => Volatile.Write(ref _hasChanged, 1);

    private async ValueTask LookAsync()
    {
        _marks = _session.Mail!.ReadMarks();
        _subscribed = (await _session.Mail.ListSubscriptionsAsync(_session.Client.Disconnected)).ToHashSet(StringComparer.Ordinal);
    }

    // Returns the events that the client wants for a mailbox. If one event group names the mailbox and asks for NONE, the other groups are ignored for this
    // mailbox.
    private NotifyEvents EventsOf(string name, bool wasSubscribed = false)
    {
        var groups = _groups.FindAll(group => group.Covers(name, wasSubscribed || _subscribed.Contains(name)));
        return groups.Exists(group => group is { Events: NotifyEvents.None, Names.Count: > 0 })
            ? NotifyEvents.None : groups.Aggregate(NotifyEvents.None, (all, group) => all | group.Events);
    }

    private void WriteNames(IReadOnlyDictionary<string, MailboxMarks> before, HashSet<string> subscribed)
    {
        // Renames are detected by UIDVALIDITY, which a renamed mailbox keeps.
        var gone = before.Keys.Where(name => !_marks.ContainsKey(name)).ToList();
        foreach (var (name, now) in _marks.Where(pair => !before.TryGetValue(pair.Key, out var old) || old.UidValidity != pair.Value.UidValidity))
        {
            var oldName = now.UidValidity == 0 ? null : gone.Find(other => before[other].UidValidity == now.UidValidity);
            gone.Remove(oldName ?? "");
            if ((EventsOf(name) | (oldName is null ? NotifyEvents.None : EventsOf(oldName))).HasFlag(NotifyEvents.MailboxName))
            {
                WriteList(name, oldName);
            }
        }

        gone.FindAll(name => EventsOf(name).HasFlag(NotifyEvents.MailboxName)).ForEach(name => WriteList(name, null));
        subscribed.SymmetricExceptWith(_subscribed);
        foreach (var name in subscribed.Where(name => EventsOf(name, wasSubscribed: true).HasFlag(NotifyEvents.SubscriptionChange)))
        {
            WriteList(name, null);
        }
    }

    private void WriteList(string name, string? oldName)
    {
        var state = !_marks.TryGetValue(name, out var marks) ? "\\NonExistent" : marks.UidValidity == 0 ? "\\Noselect" : "";
        var old = new ArrayBufferWriter<byte>();
        _session.Names.Write(old, oldName ?? "");
        ListCommands.WriteLine(
            _session, "LIST", [state, _subscribed.Contains(name) ? "\\Subscribed" : ""], name,
            oldName is null ? "" : $" (\"OLDNAME\" ({Encoding.UTF8.GetString(old.WrittenSpan)}))");
    }

    private async ValueTask WriteStatusAsync(string name, MailboxMarks marks, NotifyEvents events, bool withModSeq)
    {
        if (marks.UidValidity == 0 || marks.UidValidity == _session.Selected?.Seen.UidValidity || (events & (Arrivals | NotifyEvents.FlagChange)) == 0)
        {
            return;
        }

        List<string> items = (events & Arrivals) == 0 ? ["UIDVALIDITY", "UNSEEN"] : ["MESSAGES", "UIDNEXT", "UIDVALIDITY", "UNSEEN"];
        await StatusCommand.WriteAsync(_session, name, withModSeq ? [.. items, "HIGHESTMODSEQ"] : items, isAsked: false);
        await _session.Client.FlushIfFullAsync();
    }
}
