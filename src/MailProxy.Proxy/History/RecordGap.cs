namespace MailProxy.Proxy.History;

/// <summary>A time for which a node's mail history or audit may lack records.</summary>
/// <param name="From">Null if the gap reaches back to the beginning.</param>
/// <param name="Until">Null if the gap lasts until now.</param>
public sealed record RecordGap(GapCause Cause, DateTimeOffset? From, DateTimeOffset? Until)
{
    /// <summary>The number of missing records, if it is known.</summary>
    public long? Count { get; init; }

    /// <summary>The disk's error or the file's name; may be empty.</summary>
    public string Detail { get; init; } = "";
}
