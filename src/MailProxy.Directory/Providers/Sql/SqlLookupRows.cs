namespace MailProxy.Directory.Providers.Sql;

/// <summary>Gets the rows for one lookup of an address, and asks the database nothing twice.</summary>
/// <param name="ask">Runs one query, and judges the database by the result.</param>
internal sealed class SqlLookupRows(ISqlDatabase database, Func<SqlQuery, SqlArguments, CancellationToken, Task<SqlAnswer>> ask)
{
    // So many queries share a round trip, a connection, and the time limit of one query.
    private const int BatchQueries = 50;

    private readonly Dictionary<(SqlQuery Query, AddressName Name), SqlRows> _known = [];
    private bool _mayBatch = true;

    /// <exception cref="SqlFaultException">The database gave no usable answer.</exception>
    public async Task<SqlRows> GetAsync(SqlQuery query, AddressName name, CancellationToken cancellationToken)
    {
        if (!_known.TryGetValue((query, name), out var rows))
        {
            var answer = await ask(query, ArgumentsOf(name), cancellationToken);
            rows = _known[(query, name)] = answer.Rows ?? throw new SqlFaultException(answer.Fault!);
        }

        return rows;
    }

    /// <summary>Returns null if the rows have not been fetched.</summary>
    public SqlRows? Peek(SqlQuery query, AddressName name) => _known.GetValueOrDefault((query, name));

    /// <summary>Fetches the rows of many names together. After a failure, <see cref="GetAsync"/> asks for each name alone.</summary>
    public async Task PrefetchAsync(SqlQuery query, IEnumerable<AddressName> names, CancellationToken cancellationToken)
    {
        var missing = names.Distinct().Where(name => Peek(query, name) is null).ToList();
        foreach (var some in missing.Chunk(BatchQueries).TakeWhile(_ => _mayBatch))
        {
            var results = await database.TryAskEachAsync(query, Array.ConvertAll(some, ArgumentsOf), cancellationToken);
            _mayBatch = results is not null;
            foreach (var (name, rows) in some.Zip(results ?? []))
            {
                _known[(query, name)] = rows;
            }
        }
    }

    private static SqlArguments ArgumentsOf(AddressName name) => new(name.ToString(), name.Local, name.Domain);
}
