namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>Remembers the logins that were delayed or refused because of wrong passwords, so that operators can see them. This class is thread-safe.</summary>
internal sealed class ThrottledLogins(ThrottleOptions options, TimeProvider time)
{
    // The maximum number of entries, one for each user and address. An entry takes about 200 octets.
    private const int Most = 4_096;

    // Shorter delays are not recorded, because a normal login can take just as long.
    private static readonly TimeSpan Noticed = TimeSpan.FromSeconds(0.9);

    private readonly ConcurrentLru<VisitorKey, Note> _notes = new(Environment.ProcessorCount, Most, VisitorKey.Comparer);

    // An entry is shown for as long as it takes the count of wrong passwords to drop by one. During this time, the user's next login would still be
    // delayed or refused.
    private readonly TimeSpan _lasting = options.Memory / (2 * options.Free);

    public static string ReasonOf(ThrottleRefusal refusal) => refusal switch
    {
        ThrottleRefusal.Visitor => "too many wrong passwords for this user from this address",
        ThrottleRefusal.Address => "too many wrong passwords from this address",
        ThrottleRefusal.User => "too many wrong passwords for this user from many addresses",
        ThrottleRefusal.Crowded => "too many attempts are waiting",
        _ => "there were wrong passwords before",
    };

    public void Add(ThrottledAttempt attempt, ThrottleRefusal refusal, TimeSpan wait)
    {
        if (attempt.User.Length == 0 || (refusal == ThrottleRefusal.None && wait < Noticed))
        {
            return;
        }

        var now = time.GetUtcNow();
        var key = new VisitorKey(attempt.Key.Address, attempt.User);
        var since = _notes.TryGet(key, out var before) && IsHeld(before, now) ? before.Since : now;
        _notes.AddOrUpdate(key, new Note(since, now, wait, refusal));
    }

    /// <summary>Returns the users whose next login would be delayed or refused. The latest entries come first.</summary>
    public IReadOnlyList<HeldBack> Of(Func<string, bool> isMeant)
    {
        var now = time.GetUtcNow();
        return
        [
            .. _notes.Where(entry => IsHeld(entry.Value, now) && isMeant(entry.Key.User)).OrderByDescending(entry => entry.Value.Last)
                .Select(entry => new HeldBack(
                entry.Key.User, entry.Key.Address == default ? "" : entry.Key.Address.ToString(), entry.Value.Since, entry.Value.Last, entry.Value.Wait,
                ReasonOf(entry.Value.Refusal), IsOfAddress: entry.Value.Refusal == ThrottleRefusal.Address)),
        ];
    }

    public void Forget(Func<VisitorKey, bool> isMeant)
    {
        foreach (var (key, _) in _notes.Where(entry => isMeant(entry.Key)).ToList())
        {
            _notes.TryRemove(key);
        }
    }

    private bool IsHeld(Note note, DateTimeOffset now) => now < note.Last + note.Wait + _lasting;

    private sealed record Note(DateTimeOffset Since, DateTimeOffset Last, TimeSpan Wait, ThrottleRefusal Refusal);
}
