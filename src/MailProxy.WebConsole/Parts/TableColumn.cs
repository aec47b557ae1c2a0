namespace MailProxy.WebConsole.Parts;

/// <summary>A column of a <see cref="PagedTable{T}"/>.</summary>
/// <param name="Text">The whole value, for a row's details and for the export.</param>
public sealed record TableColumn<T>(string Name, Func<T, string?> Text, ColumnKind Kind = ColumnKind.Plain)
{
    /// <summary>What the row's one line shows. Null for <see cref="Text"/>.</summary>
    public Func<T, string?>? Brief { get; init; }

    /// <summary>What rows are sorted by. Null for <see cref="Text"/>.</summary>
    public Func<T, double>? Rank { get; init; }

    public Func<T, string?>? Link { get; init; }

    /// <summary>True if a phone shows the column only in the details.</summary>
    public bool IsMinor { get; init; }
}

public enum ColumnKind
{
    Plain,
    State, // A coloured word.
    Wide, // Takes the room that the others leave.
    Detail, // Only in the details and in the export.
}
