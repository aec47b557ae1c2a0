using MailProxy.Directory.Lists;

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
        var spelt = await SpellAsync([.. names.Where(name => name.CanBeName)], path, judge, stop);
        var unknown = names.Where(name => spelt.GetValueOrDefault(name) is null).ToList();
        var examples = string.Join(", ", unknown.Take(Examples).Select(Describe));
        var more = unknown.Count > Examples ? $" and {unknown.Count - Examples} more" : "";
        return new(
            [.. names.Select(name => spelt.GetValueOrDefault(name)).OfType<string>().Distinct(StringComparer.Ordinal)],
            unknown.Count == 0 ? null : $"{unknown.Count} of the {names.Count} names in {path} are no users of the directory: {examples}{more}");
    }

    /// <summary>Returns the user who has a listed name or address.</summary>
    /// <exception cref="MoveException">There is no such user, or the directory gave no answer.</exception>
    public static async Task<string> FindAsync(MoveContext context, ListedName name, CancellationToken stop)
    {
        if (!name.CanBeName)
        {
            throw new MoveException("This is no name. Write one name on each line, or CSV.");
        }

        try
        {
            return (await context.FindUserAsync(name.Name, stop)).Name;
        }
        catch (MoveException) when (!name.IsPrintable)
        {
            throw new MoveException("The directory knows no such user, or gave no answer. Try the name with 'mailproxy locate'.");
        }
    }

    /// <summary>Says where a name is, for an error about it.</summary>
    public static string Describe(ListedName name) => name.IsPrintable ? $"{PrintableText.Of(name.Name, 80)} (line {name.Line})" : $"line {name.Line}";

    /// <exception cref="MoveException">The file cannot be read, or has no name.</exception>
    public static async Task<IReadOnlyList<ListedName>> ReadNamesAsync(string path, CancellationToken stop)
    {
        try
        {
            var octets = await File.ReadAllBytesAsync(path, stop);
            if (ImportText.LacksMark(octets))
            {
                throw new MoveException($"{path} {ImportText.NoMark}. Nothing was changed.");
            }

            var names = NameListReader.Read(octets);
            return names.Count > 0 ? names : throw new MoveException($"{path} names no user. Write one on each line. Nothing was changed.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new MoveException($"{path} cannot be read: {exception.Message}", exception);
        }
    }

    private static async Task<Dictionary<ListedName, string?>> SpellAsync(List<ListedName> names, string path, ResidentJudge judge, CancellationToken stop)
    {
        async Task<IEnumerable<(ListedName, string?)>> AskAsync(List<ListedName> some) =>
            some.Zip(await judge.SpellAsync(some.ConvertAll(name => name.Name), stop));

        var printable = await AskAsync(names.FindAll(name => name.IsPrintable));
        try
        {
            return printable.Concat(await AskAsync(names.FindAll(name => !name.IsPrintable))).ToDictionary();
        }
        catch (MoveException)
        {
            // The exception repeats the name.
            throw new MoveException($"The directory did not answer about a name in {path}. See 'mailproxy user test', then repeat the command.");
        }
    }
}
