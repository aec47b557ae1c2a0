namespace MailProxy.Operations.Admin;

/// <summary>The content of <c>Admin:OperatorsFile</c>. A line has a name, a right, and the SHA-256 of a token.</summary>
/// <param name="Problem">A sentence about the first wrong line, or null. The other lines count, so that a mistake cannot undo a revocation.</param>
internal sealed record OperatorsFile(IReadOnlyList<NamedToken> Tokens, string? Problem)
{
    private static readonly Dictionary<string, AdminRole> Rights =
        new() { ["change"] = AdminRole.Operator, ["support"] = AdminRole.Support, ["read"] = AdminRole.Reader };

    public static string RightOf(NamedToken named) => Rights.Single(right => right.Value == named.Role).Key;

    public static string LineOf(NamedToken named) => $"{named.Name} {RightOf(named)} {named.Token.Digest}";

    /// <summary>Returns true if a line is that of this operator, even if the rest of it is wrong.</summary>
    public static bool IsLineOf(string name, string line) => WordsOf(line) is [var first, ..] && first.Equals(name, StringComparison.OrdinalIgnoreCase);

    /// <summary>A file that is missing or cannot be read lets nobody in.</summary>
    public static OperatorsFile Load(string path)
    {
        try
        {
            return Parse(File.ReadAllLines(path), path);
        }
        catch (FileNotFoundException)
        {
            return new([], null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new([], $"'{path}' cannot be read: {exception.Message}");
        }
    }

    private static OperatorsFile Parse(string[] lines, string path)
    {
        var tokens = new List<NamedToken>();
        string? problem = null;
        foreach (var (index, words) in lines.Select(WordsOf).Index().Where(line => line.Item.Length > 0))
        {
            if (words is not [var name, var right, var digest] || !Rights.TryGetValue(right, out var role) || NamedToken.NameProblem(name) is not null
                || AdminToken.OfDigest(digest) is not { } token)
            {
                problem ??= $"line {index + 1} of '{path}' is not used: it needs a name, change, support or read, and a token's SHA-256.";
            }
            else if (tokens.Exists(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase) || other.Token.Digest == token.Digest))
            {
                problem ??= $"line {index + 1} of '{path}' is not used: an earlier line has the same name or token.";
            }
            else
            {
                tokens.Add(new(name, role, token));
            }
        }

        return new(tokens, problem);
    }

    private static string[] WordsOf(string line) => line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
}
