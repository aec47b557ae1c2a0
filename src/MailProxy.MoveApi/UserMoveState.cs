namespace MailProxy.MoveApi;

/// <summary>The answer to <c>GET /moves/users/{user}</c> and to each step of a move.</summary>
/// <param name="Store">The id of the store that answers.</param>
/// <param name="HasMail">
/// True if the user has mailboxes here. Mailboxes that stayed here when the user moved away count too. Mail that is still being copied here does not count.
/// </param>
/// <param name="Move">The id of the move that made the store stop serving the user, or null if the store serves the user.</param>
/// <param name="Hold">The id of the hold (a pause in serving the user), or null if the store serves the user. Ids of holds are never reused.</param>
/// <param name="LeaseEnds">The time at which the hold ends if it is not renewed, or null if there is no hold.</param>
/// <param name="To">The store to which the user has moved, or null if the user has not moved away.</param>
/// <param name="Staged">The mail that was copied from another store, but is not served here yet. Null if there is none.</param>
/// <param name="ActivatedMove">The id of the last move that brought the user here, or null if no move did.</param>
public sealed record UserMoveState(
    string User,
    string Store,
    UserServing Serving,
    bool HasMail,
    string? Move,
    string? Hold,
    DateTimeOffset? LeaseEnds,
    FenceTarget? To,
    StagedMail? Staged,
    string? ActivatedMove)
{
    /// <summary>True if the user's mailboxes have no message and no script, so that a move may replace them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOnlyEmptyMailboxes { get; init; }

    /// <summary>The user's quota here. 0 if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long QuotaOctets { get; init; }

    /// <inheritdoc cref="QuotaOctets"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long QuotaMessages { get; init; }

    /// <summary>True if the store serves mail of the user that keeps a move from bringing the user here.</summary>
    [JsonIgnore]
    public bool BlocksArrival => Serving == UserServing.Serving && HasMail && !HasOnlyEmptyMailboxes;

    /// <summary>The files that this step has set aside, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SetAsideFile>? SetAside { get; init; }
}

/// <summary>Mail that was copied from another store, but is not served here yet.</summary>
/// <param name="Move">The id of the move for which the mail is copied.</param>
/// <param name="From">The base address of the source store.</param>
/// <param name="Hold">The id of the hold (a pause in serving the user) during which the copy was completed. The id is null if the copy is incomplete, or if the
/// mail may have changed after it was copied.</param>
/// <param name="HasGaps">True if a pull has left out damaged messages, or the source is an old copy.</param>
public sealed record StagedMail(string Move, string From, string? Hold, bool HasGaps = false);

/// <summary>The states that a user can have at a store.</summary>
public enum UserServing
{
    /// <summary>The store accepts the user's logins and mail. Users whom the store does not know have this state as well.</summary>
    [JsonStringEnumMemberName("serving")]
    Serving,

    /// <summary>The user is being moved. For a limited time, logins and mail get a temporary failure, and the user's mail does not change.</summary>
    [JsonStringEnumMemberName("held")]
    Held,

    /// <summary>The user has moved away. Logins and mail are referred to the new store. If there is still mail here, it is an old copy.</summary>
    [JsonStringEnumMemberName("fenced")]
    Fenced,
}
