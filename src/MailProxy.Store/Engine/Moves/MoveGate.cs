using System.Collections.Concurrent;

namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// Knows which users this store serves. All threads may read, but only the committer's thread may call SetHold, EndHold and Publish. The committer asks this
/// class before each change, and refuses the change if the user is on hold for a move or has moved away.
/// </summary>
internal sealed class MoveGate
{
    private readonly ConcurrentDictionary<string, StoredMove> _records;
    private readonly ConcurrentDictionary<string, StoreLease> _holds = new(StringComparer.Ordinal);
    private readonly TimeProvider _time;

    /// <summary>Reads the records of all moves: a few hundred octets for each user who has ever moved.</summary>
    public MoveGate(StoreDatabase database, TimeProvider time)
    {
        _time = time;
        Newcomers = new NewcomerGate(time);
        _records = new(
            database.ReadAll(StoreTable.Moves, [], (key, value) => KeyValuePair.Create(
                Encoding.UTF8.GetString(key), JsonSerializer.Deserialize(value, StoredMoveJson.Default.StoredMove)!)),
            StringComparer.Ordinal);
    }

    public NewcomerGate Newcomers { get; }

    public Arrivals Arrivals { get; } = new();

    /// <summary>See <see cref="ExportHead.Run"/>.</summary>
    public string Run { get; } = Guid.NewGuid().ToString("N");

    /// <summary>The users who have moved away, and whose mail has not been purged.</summary>
    public IEnumerable<string> Unpurged => _records.Where(pair => pair.Value.Fence is { IsPurged: false }).Select(pair => pair.Key);

    /// <summary>Returns the durable record of the user's moves.</summary>
    public StoredMove Record(string user) => _records.GetValueOrDefault(user) ?? StoredMove.None;

    /// <summary>The users whose mail is being copied to this store. This store does not serve these users yet.</summary>
    public IEnumerable<(string User, StageRecord Stage)> Stages =>
        _records.Where(pair => pair.Value.Stage is not null).Select(pair => (pair.Key, pair.Value.Stage!));

    /// <summary>Returns the user's hold (a pause in serving the user). Returns null if there is no hold, or if it has expired.</summary>
    public StoreLease? Hold(string user)
    {
        if (!_holds.TryGetValue(user, out var hold))
        {
            return null;
        }

        if (_time.GetElapsedTime(hold.Since) < hold.Lease)
        {
            return hold;
        }

        _holds.TryRemove(KeyValuePair.Create(user, hold));
        return null;
    }

    public StoreLease SetHold(string user, string move, string id, TimeSpan lease)
        => _holds[user] = new(move, id, _time.GetTimestamp(), lease, _time.GetUtcNow() + lease);

    public void EndHold(string user) => _holds.TryRemove(user, out _);

    /// <summary>Sets the record of a user's moves. Call this when the record is durable.</summary>
    public void Publish(string user, StoredMove record)
    {
        if (record == StoredMove.None)
        {
            _records.TryRemove(user, out _);
        }
        else
        {
            _records[user] = record;
        }

        if (record.Fence is not null)
        {
            _holds.TryRemove(user, out _);
        }
        else if (record.Stage is null)
        {
            Arrivals.Add(user);
        }
    }

    /// <summary>Throws if the user is not served here.</summary>
    /// <exception cref="StoreFaultException">The exception's kind is UserMoved or UserHeld.</exception>
    public void Check(string user) => Check(user, Record(user));

    /// <summary>Like <see cref="Check(string)"/>, but uses the given record, which need not be durable yet.</summary>
    public void Check(string user, StoredMove record)
    {
        if (record.Fence is { } fence)
        {
            throw StoreFaultException.Moved(user, fence.To);
        }

        // A user whose mail is still being copied here is not served yet, because the mail is incomplete.
        if (record.Stage is not null || Hold(user) is not null)
        {
            throw StoreFaultException.Held(user);
        }
    }
}

/// <summary>
/// A hold: the store does not serve the user for a while, so that the mail can be copied. Holds are only in memory, so a restart ends all holds and makes their
/// ids invalid.
/// </summary>
/// <param name="Id">The hold's id, which is unique even across restarts.</param>
/// <param name="Since">The time at which the hold began or was last renewed, as a timestamp of TimeProvider.</param>
/// <param name="Lease">The duration of the hold, counted from <paramref name="Since"/>.</param>
/// <param name="Ends">The date and time at which the hold ends, for texts that people read.</param>
internal sealed record StoreLease(string Move, string Id, long Since, TimeSpan Lease, DateTimeOffset Ends);
