namespace MailProxy.Directory.Providers.Sql;

/// <summary>An SQL query from the settings. User input is never inserted into the query text. It is always passed as parameters.</summary>
/// <param name="name">The name of the setting that contains the query, such as <c>UserQuery</c>. Error messages use this name.</param>
/// <param name="text">The text of the query, whose parameters have names such as <c>@user</c>.</param>
/// <param name="parameters">
/// The names of the parameters, without the at sign and without duplicates. The names are written as in the query, because they are case-sensitive in SQLite.
/// </param>
internal sealed class SqlQuery(string name, string text, IReadOnlyList<string> parameters)
{
    public string Name => name;

    public string Text => text;

    public IReadOnlyList<string> Parameters => parameters;

    public bool JudgesPassword => Uses("password");

    public bool Uses(string parameter) => parameters.Contains(parameter, StringComparer.OrdinalIgnoreCase);
}

/// <summary>The three queries for users, addresses and domains. Each is the operator's query, or the built-in query if the operator configures none.</summary>
internal sealed record SqlQueries(SqlQuery User, SqlQuery Address, SqlQuery Domain)
{
    /// <summary>The query for a page of all users, or null if none fits the tables.</summary>
    public SqlQuery? List { get; init; }

    public static SqlQueries Of(SqlDirectoryOptions options, SqlDialect dialect)
    {
        SqlQuery parse(SqlQueryKind kind) =>
            SqlQueryParser.TryParse(kind, options.TextOf(kind, dialect), out var query, out var error)
                ? query : throw new ArgumentException(error, nameof(options));
        return new SqlQueries(parse(SqlQueryKind.User), parse(SqlQueryKind.Address), parse(SqlQueryKind.Domain))
        {
            List = options.HasList ? parse(SqlQueryKind.List) : null,
        };
    }
}
