namespace MailProxy.Routing.Rules;

/// <summary>
/// The locks and unlocks that a proxy got by its admin API, because Consul's did not reach it. Each ends when Consul's
/// locks agree with it. In doubt a user stays locked. An object of this type never changes.
/// </summary>
/// <param name="Locked">The note of each lock that Consul's locks lack.</param>
/// <param name="Unlocked">The note of each of Consul's locks that has ended. A later lock has another note.</param>
internal sealed record DirectLocks(IReadOnlyDictionary<string, string> Locked, IReadOnlyDictionary<string, string> Unlocked)
{
    public static DirectLocks None { get; } = new(new Dictionary<string, string>(), new Dictionary<string, string>());

    public bool IsEmpty => Locked.Count == 0 && Unlocked.Count == 0;

    public DirectLocks Lock(string name, string note) => this with { Locked = With(Locked, name, note) };

    /// <summary>Ends only a lock that came by the admin API.</summary>
    public DirectLocks Drop(string name) => this with { Locked = Locked.Where(one => !IsSame(one.Key, name)).ToDictionary() };

    public DirectLocks Unlock(string name, IReadOnlyDictionary<string, string> ofConsul) =>
        ofConsul.TryGetValue(name, out var note) ? this with { Unlocked = With(Unlocked, name, note) } : this;

    /// <summary>Drops what Consul's locks have caught up with.</summary>
    public DirectLocks Settle(IReadOnlyDictionary<string, string> ofConsul)
    {
        var unlocked = Unlocked.Where(one => ofConsul.GetValueOrDefault(one.Key) == one.Value).ToDictionary();
        var locked = Locked.Where(one => !ofConsul.ContainsKey(one.Key) || unlocked.ContainsKey(one.Key)).ToDictionary();
        return new(locked, unlocked);
    }

    /// <summary>Returns the locks that apply.</summary>
    public IReadOnlyDictionary<string, string> Over(IReadOnlyDictionary<string, string> ofConsul)
    {
        var locks = ofConsul.Where(one => !Unlocked.Keys.Any(ended => IsSame(ended, one.Key))).ToDictionary();
        foreach (var (name, note) in Locked)
        {
            locks.TryAdd(name, note);
        }

        return DomainForm.WithOtherNames(locks, None.Locked);
    }

    private static bool IsSame(string one, string other) => LockNames.InAscii(one) == LockNames.InAscii(other);

    private static Dictionary<string, string> With(IReadOnlyDictionary<string, string> notes, string name, string note) =>
        new(notes) { [name] = note };
}
