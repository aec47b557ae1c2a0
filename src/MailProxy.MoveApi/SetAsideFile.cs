namespace MailProxy.MoveApi;

/// <summary>Describes a file with mail that a move or a purge has set aside.</summary>
/// <param name="Store">The store at which the mail was deleted.</param>
/// <param name="Ends">Only in the descriptions that version 1.1.0 wrote, where it gives the cause.</param>
public sealed record SetAsideFile(string User, string Store, DateTimeOffset Time, DateTimeOffset? Ends)
{
    /// <summary>The file's name in its folder.</summary>
    public string Name { get; set; } = "";

    public string Machine { get; set; } = "";

    public string Path { get; set; } = "";

    public long Messages { get; set; }

    public long Octets { get; set; }

    public int Scripts { get; set; }

    /// <summary>When its mail was last brought back, or null.</summary>
    public DateTimeOffset? Restored { get; set; }

    /// <summary>One of <see cref="SetAsideCauses"/>. Version 1.1.0 wrote none, and gave deleted mail an end.</summary>
    public string Cause
    {
        get => field ?? (Ends is null ? SetAsideCauses.Unexplained : SetAsideCauses.Deleted);
        set;
    }

    /// <summary>True if the file may have the last copy of mail that its user misses.</summary>
    [JsonIgnore]
    public bool IsDoubtful => Restored is null && Cause is not (SetAsideCauses.Deleted or SetAsideCauses.Verified);

    /// <summary>True if this file alone is worth a warning. One user may well have emptied all folders.</summary>
    [JsonIgnore]
    public bool NeedsDecision => IsDoubtful && Cause != SetAsideCauses.Emptied;
}
