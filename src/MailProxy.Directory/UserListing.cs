namespace MailProxy.Directory;

/// <summary>The canonical names of all users of a directory, or the reason why it gave none. A list that broke off is no list.</summary>
/// <param name="Problem">Null if there are names. Otherwise a sentence without a full stop.</param>
public sealed record UserListing(IEnumerable<string>? Names, string? Problem)
{
    public static UserListing Of(IEnumerable<string> names) => new(names, null);

    public static UserListing Failed(string problem) => new(null, problem);

    internal UserListing ToDomains() => this with
    {
        Names = Names?.Where(name => name.Contains('@', StringComparison.Ordinal)).Select(name => name[(name.LastIndexOf('@') + 1)..]).Distinct(),
    };
}
