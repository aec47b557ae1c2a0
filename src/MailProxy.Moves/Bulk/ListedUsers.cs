using MailProxy.Directory.Import;
using MailProxy.Routing;

namespace MailProxy.Moves.Bulk;

/// <summary>The file of the option <c>--users</c>.</summary>
/// <param name="Users">The directory's spelling of each name that it knows.</param>
/// <param name="Gap">A sentence about the other names, without a full stop. Null if there are none.</param>
internal sealed record ListedUsers(IReadOnlyList<string> Users, string? Gap)
{
    private const int Examples = 10;

    public static async Task<ListedUsers> ReadAsync(string path, ResidentJudge judge, CancellationToken stop)
    {
        var names = await ReadNamesAsync(path, stop);
        var spelt = await judge.SpellAsync([.. names.Select(name => name.Name)], stop);
        var unknown = names.Where((_, index) => spelt[index] is null).ToList();
        var examples = string.Join(", ", unknown.Take(Examples).Select(name => $"{PrintableText.Of(name.Name, 80)} (line {name.Line})"));
        var more = unknown.Count > Examples ? $" and {unknown.Count - Examples} more" : "";
        return new(
            [.. spelt.OfType<string>().Distinct(StringComparer.Ordinal)],
            unknown.Count == 0 ? null : $"{unknown.Count} of the {names.Count} names in {path} are no users of the directory: {examples}{more}");
    }

    /// <exception cref="MoveException">The file cannot be read, or has no name.</exception>
    public static async Task<IReadOnlyList<ListedName>> ReadNamesAsync(string path, CancellationToken stop)
    {
        try
        {
            var names = NameListReader.Read(await File.ReadAllBytesAsync(path, stop));
            return names.Count > 0 ? names : throw new MoveException($"{path} names no user. Write one on each line. Nothing was changed.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new MoveException($"{path} cannot be read: {exception.Message}", exception);
        }
    }
}
