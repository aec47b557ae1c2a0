namespace MailProxy.Directory.Providers.Sql;

/// <summary>Runs queries without blocking the caller. Errors are returned as results, not as exceptions.</summary>
internal interface ISqlDatabase : IAsyncDisposable
{
    /// <summary>The database's name for log lines and messages, such as <c>PostgreSQL at db1.example.org</c>.</summary>
    string Name { get; }

    /// <summary>A problem that operators should know about, although the database still answers. Null if there is none.</summary>
    string? Notice => null;

    Task<SqlAnswer> AskAsync(SqlQuery query, SqlArguments arguments, CancellationToken cancellationToken);

    /// <summary>
    /// Runs a query once for each of the arguments, in one round trip. Returns null if that fails or saves nothing.
    /// A failure does not count against the server, because many queries take longer than one.
    /// </summary>
    Task<IReadOnlyList<SqlRows>?> TryAskEachAsync(SqlQuery query, IReadOnlyList<SqlArguments> each, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<SqlRows>?>(null);
}

/// <param name="Results">The rows of each run of the query. Empty after a fault.</param>
internal sealed record SqlAnswer(IReadOnlyList<SqlRows> Results, SqlFault? Fault)
{
    /// <summary>The rows of the first run, or null after a fault.</summary>
    public SqlRows? Rows => Results.Count > 0 ? Results[0] : null;

    public static SqlAnswer Of(SqlFault fault) => new([], fault);
}
