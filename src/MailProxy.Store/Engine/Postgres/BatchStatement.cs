using Npgsql;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>Turns a batch into a single SQL statement. Several statements would be slower, because Npgsql sends them from other threads.</summary>
internal static class BatchStatement
{
    /// <summary>Builds the statement. The statement points into the batch's memory, so do not change the batch until the statement is sent.</summary>
    /// <param name="names">The tables' names, in the order of <see cref="StoreTable"/>.</param>
    /// <param name="unanswered">If this row is given, the statement returns one row if the server is set up for synchronous replication, else none.</param>
    public static NpgsqlBatchCommand Of(StoreBatch batch, string[] names, GreatestKeys greatest, DefaultRows defaults, UnansweredRow? unanswered)
    {
        var statement = new NpgsqlBatchCommand();
        List<string> changes = [];
        foreach (var (index, rows) in LastWrites(batch, names.Length).Index().Where(one => one.Item is not null))
        {
            var table = (StoreTable)index;
            if (table == StoreTable.Default)
            {
                defaults.Trim(rows!);
            }

            byte[][] written = [.. rows!.Where(row => row.Value is not null).Select(row => row.Key)];
            if (written.Length > 0)
            {
                // ON CONFLICT doubles the server's work, so it is left out if the rows are known to be new. A blob is always new, because it is written only
                // once.
                var replace = table == StoreTable.Octets || greatest.Add(table, written) ? "" : " ON CONFLICT (k) DO UPDATE SET v = excluded.v";
                var (keys, values) = (Add(written), Add(rows!.Values.Where(value => value is not null).Select(value => value!.Value).ToArray()));
                changes.Add($"INSERT INTO {names[index]} SELECT unnest(${keys}), unnest(${values}){replace}");
            }

            if (written.Length < rows!.Count)
            {
                changes.Add($"DELETE FROM {names[index]} WHERE k = ANY(${Add(rows.Where(row => row.Value is null).Select(row => row.Key).ToArray())})");
            }
        }

        var select = "SELECT";
        if (unanswered is not null)
        {
            var condition = $" WHERE {SynchronousStandby.IsConfigured}";
            changes.Add($"INSERT INTO {names[(int)StoreTable.Default]} SELECT ${Add(SynchronousStandby.Key)}, ${Add(unanswered.Value)}"
                + $"{(unanswered.ReplacesList ? "" : condition)} ON CONFLICT (k) DO UPDATE SET v = excluded.v");
            select += condition;
        }

        statement.CommandText = changes.Count == 0 ? select : $"WITH {string.Join(", ", changes.Select((sql, index) => $"c{index} AS ({sql})"))} {select}";
        return statement;

        int Add<T>(T[] values)
        {
            statement.Parameters.Add(new NpgsqlParameter<T[]> { TypedValue = values });
            return statement.Parameters.Count;
        }
    }

    // One statement must not change a row twice, so only the last write of each key counts. Null deletes the row.
    private static Dictionary<byte[], ReadOnlyMemory<byte>?>?[] LastWrites(StoreBatch batch, int tableCount)
    {
        var tables = new Dictionary<byte[], ReadOnlyMemory<byte>?>?[tableCount];
        foreach (var write in batch)
        {
            // Finds the value's offset in the batch's memory. Overlaps returns false for an empty value, so the offset 0 is used then.
            var start = batch.Octets.Span.Overlaps(write.Value, out var offset) ? offset : 0;
            (tables[(int)write.Table] ??= new(KeyComparer.Instance))[write.Key.ToArray()] =
                write.IsDeletion ? default(ReadOnlyMemory<byte>?) : batch.Octets.Slice(start, write.Value.Length);
        }

        return tables;
    }
}
