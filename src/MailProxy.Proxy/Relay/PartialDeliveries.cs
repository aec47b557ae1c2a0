namespace MailProxy.Proxy.Relay;

/// <summary>
/// Remembers messages that only some of their recipients got. The sender retries such a message for all recipients. To prevent duplicates, this class remembers
/// for a day which mailboxes already have the message. (Stores that support <see cref="MailProxy.Protocols.Smtp.Xrepeat"/> detect duplicates themselves.) The
/// class also remembers which recipients refused the message. The proxy asks the sender to use a separate transaction for each recipient that refused, so that
/// the sender learns each recipient's answer.
/// </summary>
internal sealed class PartialDeliveries(TimeProvider time)
{
    private static readonly TimeSpan Window = TimeSpan.FromDays(1);

    // The maximum number of entries, which take about 300 bytes each. When the list is full, some messages may be delivered twice.
    private const int MostEntries = 100_000;

    private readonly Lock _gate = new();

    // An entry with an empty digest means that the sender must send to this recipient separately.
    private readonly Dictionary<(string Sender, string Mailbox), List<(string Digest, DateTimeOffset At)>> _entries = [];
    private volatile int _count;
    private DateTimeOffset _sweptAt;

    /// <summary>True if nothing is remembered, which is the usual case.</summary>
    public bool IsEmpty => _count == 0;

    /// <summary>Records that these mailboxes have a message that its sender will repeat.</summary>
    /// <param name="digest">The digest of the sender's address and the message.</param>
    /// <param name="mailboxes">The addresses of the mailboxes, as the proxy sends them to the stores in RCPT.</param>
    public void Remember(string sender, byte[] digest, IEnumerable<string> mailboxes) => Add(sender, Convert.ToHexString(digest), mailboxes);

    /// <summary>Records that these mailboxes refused a message permanently, while other mailboxes accepted it.</summary>
    public void Separate(string sender, IEnumerable<string> mailboxes) => Add(sender, "", mailboxes);

    /// <summary>
    /// Forgets that these mailboxes have the message. Call this when the sender has got a final answer. If the same content comes later, it is a new message
    /// and must be delivered.
    /// </summary>
    public void Forget(string sender, byte[] digest, IEnumerable<string> mailboxes) => Remove(sender, Convert.ToHexString(digest), mailboxes);

    /// <summary>
    /// Undoes <see cref="Separate"/>. Call this when the sender has got the final answer for these mailboxes. These mailboxes can then share a transaction with
    /// other mailboxes again.
    /// </summary>
    public void Join(string sender, IEnumerable<string> mailboxes) => Remove(sender, "", mailboxes);

    /// <summary>True when the sender must send to this mailbox in separate transactions.</summary>
    public bool IsSeparate(string sender, string mailbox) => Of(sender, mailbox).Exists(static entry => entry.Digest.Length == 0);

    public bool Has(string sender, byte[] digest, string mailbox)
    {
        var wanted = Convert.ToHexString(digest);
        return Of(sender, mailbox).Exists(entry => entry.Digest == wanted);
    }

    /// <summary>
    /// Returns the name of the mailbox's group. Two mailboxes are in the same group if they already have the same messages from this sender. The name is empty
    /// if no message is remembered for the mailbox. Each group gets its own transaction with the store. When the sender repeats a message, the proxy can
    /// therefore skip a whole group that already has it.
    /// </summary>
    public string GroupOf(string sender, string mailbox) =>
        IsEmpty ? "" : string.Join(
            ' ', Of(sender, mailbox).Select(static entry => entry.Digest).Where(static digest => digest.Length > 0).Order(StringComparer.Ordinal));

    private List<(string Digest, DateTimeOffset At)> Of(string sender, string mailbox)
    {
        if (IsEmpty)
        {
            return [];
        }

        lock (_gate)
        {
            return _entries.TryGetValue((sender, mailbox), out var entries) ? entries.FindAll(IsFresh) : [];
        }
    }

    private void Add(string sender, string digest, IEnumerable<string> mailboxes)
    {
        var now = time.GetUtcNow();
        lock (_gate)
        {
            Sweep(now);
            foreach (var mailbox in mailboxes)
            {
                if (!_entries.TryGetValue((sender, mailbox), out var entries))
                {
                    entries = [];
                }

                _count -= entries.RemoveAll(entry => entry.Digest == digest);
                if (_count < MostEntries)
                {
                    entries.Add((digest, now));
                    _count++;
                    _entries[(sender, mailbox)] = entries;
                }
            }
        }
    }

    private void Remove(string sender, string digest, IEnumerable<string> mailboxes)
    {
        if (IsEmpty)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var mailbox in mailboxes)
            {
                if (_entries.TryGetValue((sender, mailbox), out var entries))
                {
                    _count -= entries.RemoveAll(entry => entry.Digest == digest);
                    if (entries.Count == 0)
                    {
                        _entries.Remove((sender, mailbox));
                    }
                }
            }
        }
    }

    private bool IsFresh((string Digest, DateTimeOffset At) entry) => time.GetUtcNow() - entry.At < Window;

    // Removes old entries, at most once an hour.
    private void Sweep(DateTimeOffset now)
    {
        if (now - _sweptAt < TimeSpan.FromHours(1))
        {
            return;
        }

        _sweptAt = now;
        foreach (var (key, entries) in _entries)
        {
            _count -= entries.RemoveAll(entry => !IsFresh(entry));
            if (entries.Count == 0)
            {
                _entries.Remove(key);
            }
        }
    }
}
