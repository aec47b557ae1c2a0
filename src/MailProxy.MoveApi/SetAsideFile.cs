namespace MailProxy.MoveApi;

/// <summary>Describes a file with mail that a move or a purge has set aside.</summary>
/// <param name="Store">The store at which the mail was deleted.</param>
/// <param name="Ends">When the file is deleted, because the user has most likely deleted its mail. Null if an operator must decide.</param>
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
}
