namespace MailProxy.Moves.Bulk;

/// <summary>What the lists say about one store.</summary>
/// <param name="Residents">The users who live there, and those whose mail must stay there for some reason.</param>
/// <param name="Elsewhere">Users whom the routes send elsewhere, and of whom the store may have mail all the same.</param>
internal sealed record Roll(IReadOnlyList<Resident> Residents, IReadOnlyList<Resident> Elsewhere)
{
    /// <summary>The names that the store itself has listed.</summary>
    public IReadOnlySet<string> Listed { get; init; } = new HashSet<string>();

    /// <summary>Why users may be missing, as a sentence without a full stop. Null if the list counts as complete.</summary>
    public string? Gap { get; init; }
}
