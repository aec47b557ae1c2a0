using System.Collections.Concurrent;

namespace MailProxy.Store.Engine.Filters;

/// <summary>The table <c>sieve</c>: each user's scripts, the senders who got a vacation reply, and POP3 ids from another server.</summary>
internal sealed class FilterRows(StoreDatabase database)
{
    private const byte ActiveKind = (byte)'A';
    private const byte ScriptsKind = (byte)'S';
    private const byte AnsweredKind = (byte)'V';
    private const byte UidlsKind = (byte)'P';

    // The users who may have an active script. Removing a script does not take the user out of this set, because the script stays active if the database write
    // fails. So the set only grows until the store stops.
    private readonly ConcurrentDictionary<string, bool> _active =
        new(database.ReadAll(StoreTable.Sieve, [ActiveKind], (key, _) => KeyValuePair.Create(Encoding.UTF8.GetString(key[1..]), true)), StringComparer.Ordinal);

    /// <summary>A quick check that does not read the database. If it returns false, the user certainly has no active script.</summary>
    public bool MayHaveScript(string user) => _active.ContainsKey(user);

    /// <summary>Returns a user's scripts, or null if the user has none.</summary>
    public UserScripts? ReadScripts(string user) =>
        database.Get(StoreTable.Sieve, Key(ScriptsKind, user)) is { } value ? JsonSerializer.Deserialize(value, FilterJson.Default.UserScripts) : null;

    /// <summary>
    /// Returns the senders who got a vacation reply, in the format of <see cref="AnsweredSenders"/>. Returns null if the user has no such list.
    /// </summary>
    public byte[]? ReadAnswered(string user) => database.Get(StoreTable.Sieve, Key(AnsweredKind, user));

    public static void WriteAnswered(CommitGroup group, string user, byte[]? answered) => group.SetRow(StoreTable.Sieve, Key(AnsweredKind, user), answered);

    public KeptUidls? ReadUidls(string user) =>
        database.Get(StoreTable.Sieve, Key(UidlsKind, user)) is { } value ? JsonSerializer.Deserialize(value, FilterJson.Default.KeptUidls) : null;

    public static void WriteUidls(CommitGroup group, string user, KeptUidls? uidls) =>
        group.SetRow(StoreTable.Sieve, Key(UidlsKind, user), uidls is null ? null : JsonSerializer.SerializeToUtf8Bytes(uidls, FilterJson.Default.KeptUidls));

    public void WriteScripts(CommitGroup group, string user, UserScripts? scripts)
    {
        var value = scripts is { Texts.IsEmpty: false } ? JsonSerializer.SerializeToUtf8Bytes(scripts, FilterJson.Default.UserScripts) : null;
        var isActive = scripts is { Active.Length: > 0 };
        group.NoteChanged(Copies.ChangedRows.OfScripts(user));
        group.SetRow(StoreTable.Sieve, Key(ScriptsKind, user), value);
        group.SetRow(StoreTable.Sieve, Key(ActiveKind, user), isActive ? [] : null);
        if (isActive)
        {
            _active[user] = true;
        }
    }

    private static byte[] Key(byte kind, string user) => [kind, .. Encoding.UTF8.GetBytes(user)];
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(UserScripts))]
[JsonSerializable(typeof(KeptUidls))]
internal sealed partial class FilterJson : JsonSerializerContext;
