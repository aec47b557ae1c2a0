using Npgsql;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>Turns a batch into a single SQL statement. Npgsql would send several statements from other threads, which takes longer.</summary>
internal static class BatchStatement
{
    /// <param name="names">The tables' names, in the order of <see cref="StoreTable"/>.</param>
    public static NpgsqlBatchCommand Of(StoreBatch batch, string[] names)
    {
        // One statement must not change a row twice, so only the last write of each key counts.
        var tables = new Dictionary<byte[], byte[]?>?[names.Length];
        foreach (var write in batch)
        {
            (tables[(int)write.Table] ??= new(KeyComparer.Instance))[write.Key.ToArray()] = write.IsDeletion ? null : write.Value.ToArray();
        }

        var statement = new NpgsqlBatchCommand();
        List<string> changes = [];
        foreach (var (table, rows) in tables.Index().Where(one => one.Item is not null))
        {
            var byDeletion = rows!.ToLookup(row => row.Value is null);
            if (byDeletion[false].Any())
            {
                // A blob is written only once.
                var replace = (StoreTable)table == StoreTable.Octets ? "" : " ON CONFLICT (k) DO UPDATE SET v = excluded.v";
                var (keys, values) = (Add(byDeletion[false].Select(row => row.Key)), Add(byDeletion[false].Select(row => row.Value!)));
                changes.Add($"INSERT INTO {names[table]} SELECT unnest(${keys}), unnest(${values}){replace}");
            }

            if (byDeletion[true].Any())
            {
                changes.Add($"DELETE FROM {names[table]} WHERE k = ANY(${Add(byDeletion[true].Select(row => row.Key))})");
            }
        }

        statement.CommandText = changes.Count == 0 ? "SELECT" : $"WITH {string.Join(", ", changes.Select((sql, index) => $"c{index} AS ({sql})"))} SELECT";
        return statement;

        int Add(IEnumerable<byte[]> values)
        {
            statement.Parameters.Add(new NpgsqlParameter<byte[][]> { TypedValue = [.. values] });
            return statement.Parameters.Count;
        }
    }
}
