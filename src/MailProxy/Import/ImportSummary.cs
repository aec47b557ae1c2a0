namespace MailProxy.Import;

/// <summary>Describes what an import has changed, or would change.</summary>
internal sealed class ImportSummary(
    string source, string target, ImportedFile imported, IReadOnlyList<ImportedUser> users, MergeReport report, StoreNames stores)
{
    private const int NamesTold = 5;

    public bool IsDryRun { get; init; }

    /// <summary>True if the imported file has users with passwords; false if it names only the users' stores.</summary>
    public bool HasPasswords { get; init; }

    public override string ToString()
    {
        var homes = users.Select(user => user.Home).OfType<string>().CountBy(home => home).OrderBy(home => home.Key, StringComparer.Ordinal).ToList();
        var unknown = homes.Where(home => stores.IsUnknown(home.Key)).Select(home => home.Key).ToList();
        string?[] lines =
        [
            $"{source}: {Amount.Of(users.Count, "user")}",
            Line("added", report.Added),
            Line("changed", report.Changed),
            Line("left as they are", report.Kept,
                HasPasswords
                    ? "they exist already; --replace gives them the imported password" : "they have a home already; --replace changes it"),
            Line("cannot log in", report.Closed, "disabled, locked or expired in the imported file"),
            Line("limited", report.Limited, "to some protocols or networks"),
            Line("still closed", report.StillClosed, "an import opens no account; remove \"disabled\" or \"expired\" in the users' file"),
            Line("NOT closed or limited", report.StillOpen, "the imported file does that, but they exist already; --replace applies it"),
            Line("not in the users' file", report.Unknown, "add them first"),
            Line("new domains", report.Domains, "mail for them is accepted from now on"),
            homes.Count == 0
                ? null : $"  homes: {string.Join(", ", homes.Select(home => $"{home.Key} ({home.Value.ToString(CultureInfo.InvariantCulture)})"))}",
            unknown.Count == 0 ? null : $"  Routing:Stores has no {string.Join(", ", unknown)}: their users get a temporary failure until you add it",
            imported.Ignored.Count == 0
                ? null : $"  not imported: {string.Join(", ", imported.Ignored.Select(entry => $"{entry.Key} ({Amount.Of(entry.Value, "user")})"))}",
            imported.Notes.Count == 0 ? null : $"  not carried over:\n    {string.Join("\n    ", imported.Notes)}",
            report.IsEmpty ? $"{target} is unchanged." : IsDryRun
                ? $"Nothing was changed. Without --dry-run this is written to {target}." : $"Written to {target}.",
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    private static string? Line(string what, IReadOnlyList<string> names, string? remark = null) => names.Count == 0
        ? null
        : string.Create(
            CultureInfo.InvariantCulture,
            $"  {what}: {names.Count}{(remark is null ? "" : $" ({remark})")}: {string.Join(", ", names.Take(NamesTold))}{(names.Count > NamesTold ? " ..." : "")}");
}
