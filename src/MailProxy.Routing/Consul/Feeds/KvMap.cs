namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Describes the keys and values in one Consul folder. An example is the folder of pins: each pin is a key that assigns one user to a store.</summary>
/// <param name="Name">The name in logs, e.g. <c>pins</c>.</param>
/// <param name="Folder">The folder below <c>mailproxy/</c>, e.g. <c>users</c>.</param>
/// <param name="NameOf">Normalizes the name of a key, because people may type it with capital letters or blanks.</param>
/// <param name="NameProblem">Says why a name cannot be used, or returns null if the name is valid.</param>
/// <param name="Write">Writes a value in the form that <paramref name="Parse"/> reads.</param>
/// <param name="KeepsLastGood">
/// True if a key keeps its last good value when its new value cannot be read. False for pins (keys that assign one user to a store). For a pin, proxies could
/// have different last good values, and would then send the user to different stores.
/// </param>
/// <param name="Moves">Names the users whose route may change when these keys change.</param>
internal sealed record KvMap<T>(
    string Name,
    string Folder,
    Func<string, string> NameOf,
    Func<string, string?> NameProblem,
    ValueParser<T> Parse,
    Func<T, string> Write,
    bool KeepsLastGood,
    ViewParts Part,
    Func<RoutingView, FolderContent<T>, RoutingView> Apply,
    Func<IReadOnlyCollection<string>, RouteChange> Moves)
    where T : notnull
{
    /// <summary>True if a key does no harm by being old, and must apply at once, even while Consul has lost others.</summary>
    public bool IsUrgent { get; init; }
}

internal delegate bool ValueParser<T>(ReadOnlySpan<byte> value, [MaybeNullWhen(false)] out T parsed, [NotNullWhen(false)] out string? problem);
