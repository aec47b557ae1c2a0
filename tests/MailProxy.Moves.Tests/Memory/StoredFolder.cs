namespace MailProxy.Moves.Tests.Memory;

/// <param name="Id">Dovecot's GUID of the folder, or a reference store's number.</param>
internal sealed record StoredFolder(ulong Id, uint UidValidity)
{
    public uint UidNext { get; init; } = 1;

    public ulong HighestModSeq { get; init; } = 1;

    public SpecialUse Use { get; init; }

    /// <summary>Who else may read and fill the folder, or null.</summary>
    public string? SharedWith { get; init; }

    /// <summary>The UIDNEXT that a SELECT has written down, or 0. See <see cref="MemoryStore.SettlesAtSelect"/>.</summary>
    public uint Settled { get; init; }

    public ImmutableSortedDictionary<uint, StoredMessage> Messages { get; init; } =
        ImmutableSortedDictionary<uint, StoredMessage>.Empty;

    /// <summary>The GUIDs of expunged messages by UID, as in Dovecot's log of changes.</summary>
    public ImmutableDictionary<uint, uint> Expunged { get; init; } = [];

    public StoredFolder Append(StoredMessage message) => Set(UidNext, message) with { UidNext = UidNext + 1 };

    public StoredFolder AddFlags(uint uid, string flags)
    {
        var message = Messages[uid];
        var all = StoredMessage.Sorted($"{message.Flags} {flags}");
        return all == message.Flags ? this : Set(uid, message with { Flags = all });
    }

    public StoredFolder RemoveFlags(uint uid, string flags) =>
        Set(uid, Messages[uid] with { Flags = string.Join(' ', Messages[uid].Flags.Split(' ').Except(flags.Split(' '))) });

    public StoredFolder Expunge(IEnumerable<uint> uids)
    {
        var gone = uids.Distinct().Where(Messages.ContainsKey).ToDictionary(uid => uid, uid => Messages[uid].Guid);
        if (gone.Count == 0)
        {
            return this;
        }

        return this with
        {
            Messages = Messages.RemoveRange(gone.Keys),
            Expunged = Expunged.SetItems(gone),
            HighestModSeq = HighestModSeq + 1,
        };
    }

    private StoredFolder Set(uint uid, StoredMessage message) => this with
    {
        Messages = Messages.SetItem(uid, message with { ModSeq = HighestModSeq + 1 }),
        HighestModSeq = HighestModSeq + 1,
    };
}

/// <param name="Guid">Differs for each delivery. Only a copy between two Dovecots keeps it.</param>
/// <param name="Content">One character for each octet.</param>
internal sealed record StoredMessage(uint Guid, string Content, string Flags, DateTimeOffset Date, ulong ModSeq = 1)
{
    public string Header => Content.Split("\r\n\r\n")[0] + "\r\n\r\n";

    public string Body => Content.Split("\r\n\r\n", 2)[^1].TrimEnd();

    public static string Sorted(string flags) =>
        string.Join(' ', flags.Split(' ', StringSplitOptions.RemoveEmptyEntries).Distinct().Order(StringComparer.Ordinal));
}
