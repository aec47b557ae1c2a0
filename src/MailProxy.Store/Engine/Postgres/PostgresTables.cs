using Npgsql;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>The tables of a store in PostgreSQL. Each table has two bytea columns: the key <c>k</c> and the value <c>v</c>.</summary>
internal sealed class PostgresTables : StoreDatabase
{
    // A scan's page size grows from FirstPage to LastPage rows, because most scans need only a few rows.
    private const int FirstPage = 64;
    private const int LastPage = 16_384;

    // An SQL condition for the table "taken", which holds recent deliveries. The condition is true if the sender is expected to send the message again.
    // RecentDeliveryKeys describes the rows.
    private const string IsAwaited = "substr(v, 9, 1) = decode('01', 'hex')";

    private readonly NpgsqlDataSource _source;
    private readonly PostgresWriter _writer;
    private readonly DiskFiles _files;
    private readonly string[] _tables;
    private readonly GreatestKeys _greatest = new();
    private readonly DefaultRows _defaults = new();
    private bool _isInTransaction;
    private volatile Thread? _committer;
    private int _disposed;

    private PostgresTables(NpgsqlDataSource source, PostgresWriter writer, string schema, DiskFiles files)
    {
        (_source, _writer, _files) = (source, writer, files);
        _tables = [.. Enum.GetNames<StoreTable>().Select(name => $"\"{schema}\".\"{name.ToLowerInvariant()}\"")];
        Standby = new(writer, _tables[(int)StoreTable.Default]);
    }

    public override Task<string> Lost => _writer.Lost;

    public SynchronousStandby Standby { get; }

    /// <summary>Connects, and creates the tables that are missing.</summary>
    /// <exception cref="StoreBusyException">Another node uses the tables.</exception>
    /// <exception cref="DatabaseException">The server cannot be used.</exception>
    public static PostgresTables Open(PostgresOptions options, DiskFiles files)
    {
        var source = options.CreateSource();
        PostgresTables? database = null;
        try
        {
            var writer = PostgresWriter.TryOpen(source, options.Schema) ?? throw new StoreBusyException(
                $"The schema {options.Schema} in PostgreSQL is in use by another store; stop that one or give this store another Store:Database:Schema.");
            database = new(source, writer, options.Schema, files);
            database.CreateTables(options.Schema);
            database._greatest.Read(database.GreatestKeyOf);
            database.Standby.Start(database.Get(StoreTable.Default, SynchronousStandby.Key));
            return database;
        }
        catch (Exception error)
        {
            (database ?? (IDisposable)source).Dispose();
            if (error is NpgsqlException)
            {
                throw new DatabaseException(error.Message, error, DatabaseFault.Unknown);
            }

            throw;
        }
    }

    /// <summary>
    /// Makes the calling thread read through the connection that is used for writing. Any failure on that connection stops the store. The store must stop if a
    /// read fails in the middle of a change.
    /// </summary>
    public void BeginGroup() => _committer = Thread.CurrentThread;

    /// <summary>Writes rows, but leaves the transaction open. The next call of <c>WriteGroup</c> commits them.</summary>
    public void WriteAhead(StoreBatch batch)
    {
        _writer.Run(connection => Send(connection, batch, before: _isInTransaction ? null : "BEGIN", after: null));
        _isInTransaction = true;
    }

    /// <summary>Commits the rows of a commit group. Afterwards, <see cref="SynchronousStandby.HasLastGroup"/> says whether the standby has them.</summary>
    public void WriteGroup(StoreBatch batch, bool durable)
    {
        Standby.CommitGroup((connection, unanswered) =>
            Send(connection, batch, before: durable ? null : CommitMode("off"), after: _isInTransaction ? "COMMIT" : null, unanswered));
        _isInTransaction = false;
        _files.CountIndex(batch.Length, durable);
    }

    /// <summary>Commits rows while the store starts. If the standby is behind, only the primary has them when this method returns.</summary>
    public override void Write(StoreBatch batch, bool durable)
    {
        var mode = !durable ? CommitMode("off") : Standby.IsBehind ? CommitMode("local") : null;
        Standby.Commit(connection => Send(connection, batch, before: mode, after: null));
        _files.CountIndex(batch.Length, durable);
    }

    public override byte[]? Get(StoreTable table, byte[] key) =>
        Query($"SELECT k, v FROM {_tables[(int)table]} WHERE k = $1", key) is [var row] ? row.Value : null;

    public override byte[]?[] Get(StoreTable table, IReadOnlyList<byte[]> keys)
    {
        var rows = (keys.Count == 0 ? [] : Query($"SELECT k, v FROM {_tables[(int)table]} WHERE k = ANY($1)", (object)keys.ToArray()))
            .ToDictionary(row => row.Key, row => row.Value, KeyComparer.Instance);
        return [.. keys.Select(key => rows.GetValueOrDefault(key))];
    }

    public override void Scan(StoreTable table, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each)
    {
        var sql = $"SELECT k, v FROM {_tables[(int)table]} WHERE k >= $2 {(end is null ? "" : "AND k < $3")} ORDER BY k LIMIT $1";
        for (var size = FirstPage; ; size = Math.Min(LastPage, size * 4))
        {
            var rows = end is null ? Query(sql, size, start) : Query(sql, size, start, end);
            if (!rows.TrueForAll(row => each(row.Key, row.Value)) || rows.Count < size)
            {
                return;
            }

            start = [.. rows[^1].Key, 0];
        }
    }

    public override List<byte[]> ListAwaited() => Query($"SELECT k, v FROM {_tables[(int)StoreTable.Taken]} WHERE {IsAwaited}").ConvertAll(row => row.Key);

    // A full disk on the server is handled like any other failure: the connection is not used again.
    public override bool TryReopen() => false;

    public override void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            _writer.Dispose();
            _source.Dispose();
        }
    }

    private void CreateTables(string schema)
    {
        // Nothing is created if the tables already exist. The database role may have lost its privilege to create tables since the store's first start.
        if (_tables.All(table => Query("SELECT ''::bytea, ''::bytea WHERE to_regclass($1) IS NOT NULL", table).Count > 0))
        {
            return;
        }

        // Every commit group updates rows of the tables "default" and "counters". Free space in their pages (fillfactor) lets the server update the rows
        // without new index entries.
        var tables = _tables.Select((table, index) => $"CREATE TABLE IF NOT EXISTS {table} (k bytea PRIMARY KEY, v bytea NOT NULL)"
            + ((StoreTable)index is StoreTable.Default or StoreTable.Counters ? " WITH (fillfactor = 50)" : ""));
        var hasSchema = Query("SELECT ''::bytea, ''::bytea FROM pg_namespace WHERE nspname = $1", schema).Count > 0;

        // Blobs are compressed with lz4. A compressed blob that fits into a database page is stored inside its row. If the server lacks lz4, blobs stay
        // uncompressed, because the other method (pglz) is slow.
        var octets = _tables[(int)StoreTable.Octets];
        _writer.Execute($"""
            {(hasSchema ? "" : $"CREATE SCHEMA \"{schema}\";")} {string.Join(';', tables)};
            ALTER TABLE {octets} ALTER v SET STORAGE EXTERNAL, SET (toast_tuple_target = 8160);
            DO $$ BEGIN EXECUTE 'ALTER TABLE {octets} ALTER v SET STORAGE MAIN, ALTER v SET COMPRESSION lz4';
                EXCEPTION WHEN syntax_error OR feature_not_supported THEN NULL; END $$;
            CREATE INDEX IF NOT EXISTS awaited ON {_tables[(int)StoreTable.Taken]} (k) WHERE {IsAwaited}
            """);
    }

    private byte[] GreatestKeyOf(StoreTable table) =>
        Query($"SELECT k, ''::bytea FROM {_tables[(int)table]} ORDER BY k DESC LIMIT 1") is [var row] ? row.Key : [];

    private static string CommitMode(string mode) => $"SELECT set_config('synchronous_commit', '{mode}', true)";

    // Sends all statements at once. Without BEGIN, they are one transaction. Returns true if the batch's statement has returned a row.
    private bool Send(NpgsqlConnection connection, StoreBatch batch, string? before, string? after, UnansweredRow? unanswered = null)
    {
        using var statements = new NpgsqlBatch(connection);
        var writes = BatchStatement.Of(batch, _tables, _greatest, _defaults, unanswered);
        foreach (var statement in new[] { before is null ? null : new(before), writes, after is null ? null : new(after) })
        {
            if (statement is not null)
            {
                statements.BatchCommands.Add(statement);
            }
        }

        statements.ExecuteNonQuery();
        return writes.Rows > 0;
    }

    private List<(byte[] Key, byte[] Value)> Query(string sql, params object[] values)
    {
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        if (Thread.CurrentThread == _committer)
        {
            return _writer.Run(Read);
        }

        try
        {
            using var connection = _source.OpenConnection();
            return Read(connection);
        }
        catch (NpgsqlException error)
        {
            throw StoreFaultException.From(error, "reading from PostgreSQL");
        }

        List<(byte[], byte[])> Read(NpgsqlConnection connection)
        {
            using var command = new NpgsqlCommand(sql, connection);
            Array.ForEach(values, value => command.Parameters.AddWithValue(value));
            using var reader = command.ExecuteReader();
            List<(byte[], byte[])> rows = [];
            while (reader.Read())
            {
                rows.Add((reader.GetFieldValue<byte[]>(0), reader.GetFieldValue<byte[]>(1)));
            }

            return rows;
        }
    }
}
