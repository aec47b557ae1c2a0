namespace MailProxy.Directory.Providers.Sql;

/// <summary>
/// Finds the parameters of a query and checks them, without asking a database. The database libraries cannot do this, because they list the parameters only
/// when the query runs.
/// </summary>
internal static partial class SqlQueryParser
{
    /// <summary>The maximum length of a query in characters. The longest example in the documentation has 700 characters.</summary>
    public const int MaxCharacters = 16 * 1024;

    public static bool TryParse(SqlQueryKind kind, string text, [NotNullWhen(true)] out SqlQuery? query, [NotNullWhen(false)] out string? error)
    {
        query = null;
        if (text.Length > MaxCharacters)
        {
            error = $"is longer than {MaxCharacters} characters; make it a function or a view of the database";
            return false;
        }

        var parsed = new SqlQuery($"{kind}Query", text, FindParameters(text));
        string[] allowed = kind switch
        {
            SqlQueryKind.User => ["user", "local", "domain", "protocol", "client", "password"],
            SqlQueryKind.Address => ["user", "local", "domain"],
            SqlQueryKind.List => ["after"],
            _ => ["domain"],
        };
        var unknown = parsed.Parameters.FirstOrDefault(
            name => !allowed.Contains(name, StringComparer.OrdinalIgnoreCase)
                && !(allowed.Contains("user") && name.Equals("address", StringComparison.OrdinalIgnoreCase)));
        var isAboutUser = parsed.Uses("user") || parsed.Uses("address") || parsed.Uses("local");
        error = unknown is not null ? $"@{unknown} is not a parameter of this query; use {string.Join(", ", allowed.Select(name => $"@{name}"))}"
            : kind == SqlQueryKind.Domain && !parsed.Uses("domain") ? "does not use @domain, so it would return the same for every domain"
            : kind == SqlQueryKind.List && !parsed.Uses("after") ? "does not use @after, so it would return the same page again and again"
            : kind is SqlQueryKind.User or SqlQueryKind.Address && !isAboutUser ? "uses neither @user nor @local, so it would return the same for every user"
            : null;
        query = error is null ? parsed : null;
        return query is not null;
    }

    internal static string[] FindParameters(string text) =>
        [.. Parameter().Matches(text).Select(match => match.Groups["name"].Value).Where(name => name.Length > 0).Distinct()];

    // Finds the parameters. The expression also matches whole quoted texts and comments, so that an "@" inside them does not begin a parameter.
    [GeneratedRegex(
        """
        (?<!\w)[Ee]'(?:[^'\\]|\\.)*' | '[^']*' | "[^"]*"     # a doubled quote reads as two texts side by side
        | (?<![\w$])\$(?<tag>\w*)\$.*?\$\k<tag>\$            # PostgreSQL: $$text$$, $tag$text$tag$
        | --[^\n]* | /\*.*?\*/
        | (?<![@<~])@(?<name>[\p{L}_]\w*)                    # but not PostgreSQL's operators: a <@b
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline | RegexOptions.CultureInvariant)]
    private static partial Regex Parameter();
}

/// <summary>The purposes of the operator's queries.</summary>
internal enum SqlQueryKind
{
    /// <summary>The query finds a user by the login name.</summary>
    User,

    /// <summary>The query finds the users who get the mail for an address.</summary>
    Address,

    /// <summary>The query tells whether a domain is local.</summary>
    Domain,

    /// <summary>The query returns a page of the users' names.</summary>
    List,
}
