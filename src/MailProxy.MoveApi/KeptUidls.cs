namespace MailProxy.MoveApi;

/// <summary>The POP3 ids (RFC 1939 7) that the messages of a user's INBOX had at another server.</summary>
/// <param name="UidValidity">That of the INBOX. The ids do not apply to an INBOX with another.</param>
/// <param name="Format">The name of a formula that gives each id, also for new mail. Null if the ids follow none.</param>
/// <param name="ByUid">Without a formula, the id of each message that came from the other server.</param>
public sealed record KeptUidls(uint UidValidity, string? Format, IReadOnlyDictionary<uint, string>? ByUid = null)
{
    private const int MaxLength = 70;

    public static IReadOnlyList<string> Formats { get; } = ["dovecot", "cyrus", "own"];

    /// <summary>False for ids that would break a line of POP3. Ids from another store or from a backup must be checked with this.</summary>
    [JsonIgnore]
    public bool IsValid => (Format is null || Formats.Contains(Format))
        && ByUid?.Values.All(id => id is { Length: > 0 and <= MaxLength } && id.All(letter => letter is >= '!' and <= '~')) != false;

    public static string Compute(string format, uint uidValidity, uint uid) => format switch
    {
        "dovecot" => string.Create(CultureInfo.InvariantCulture, $"{uid:x8}{uidValidity:x8}"),
        "cyrus" => string.Create(CultureInfo.InvariantCulture, $"{uidValidity}.{uid}"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{uidValidity:x}.{uid:x}"),
    };

    /// <summary>Returns null if the message has no id of another server.</summary>
    public string? Of(uint uidValidity, uint uid) =>
        uidValidity != UidValidity ? null : Format is null ? ByUid?.GetValueOrDefault(uid) : Compute(Format, uidValidity, uid);
}
