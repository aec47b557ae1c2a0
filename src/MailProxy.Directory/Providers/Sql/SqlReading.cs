using System.Data.Common;
using NpgsqlTypes;

namespace MailProxy.Directory.Providers.Sql;

internal static class SqlReading
{
    public static async Task<SqlAnswer> ReadAsync(DbDataReader reader, SqlQuery query, string database, CancellationToken cancellationToken)
    {
        List<SqlRows> results = [];
        do
        {
            var (columns, values) = (ColumnsOf(reader), new List<object?[]>());
            while (await reader.ReadAsync(cancellationToken))
            {
                if (AddRow(reader, columns, values, query, database) is { } fault)
                {
                    return SqlAnswer.Of(fault);
                }
            }

            results.Add(new SqlRows(columns, values));
        }
        while (await reader.NextResultAsync(cancellationToken));
        return new SqlAnswer(results, null);
    }

    /// <summary>Reads the rows from SQLite. The method blocks, because the asynchronous methods of Microsoft.Data.Sqlite also block.</summary>
    public static SqlAnswer Read(DbDataReader reader, SqlQuery query, string database)
    {
        var (columns, values) = (ColumnsOf(reader), new List<object?[]>());
        while (reader.Read())
        {
            if (AddRow(reader, columns, values, query, database) is { } fault)
            {
                return SqlAnswer.Of(fault);
            }
        }

        return new SqlAnswer([new SqlRows(columns, values)], null);
    }

    private static string[] ColumnsOf(DbDataReader reader) =>
        [.. Enumerable.Range(0, reader.FieldCount).Select(index => reader.GetName(index).ToLowerInvariant())];

    private static SqlFault? AddRow(DbDataReader reader, string[] columns, List<object?[]> values, SqlQuery query, string database)
    {
        if (values.Count == SqlRows.MaxRows)
        {
            return new SqlFault($"{database}: {query.Name} returns more than {SqlRows.MaxRows} rows", IsOfQuestion: true);
        }

        var row = new object?[columns.Length];
        for (var index = 0; index < row.Length; index++)
        {
            if (TryGet(reader, index, out row[index]) is { } type)
            {
                return new SqlFault($"{database}: {query.Name}: column {columns[index]} is of type {type}, which cannot be read: cast it to text");
            }
        }

        values.Add(row);
        return null;
    }

    /// <returns>Null if the value could be read, and otherwise the type of its column.</returns>
    private static string? TryGet(DbDataReader reader, int index, out object? value)
    {
        value = null;
        try
        {
            value = reader.IsDBNull(index) ? null : ValueOf(reader, index);
            return null;
        }
        catch (Exception exception) when (exception is InvalidCastException or NotSupportedException or OverflowException)
        {
            return reader.GetDataTypeName(index);
        }
    }

    // Npgsql's usual type for inet has no mask. PostgreSQL fills values of the type character(n) with blanks, which have no meaning.
    private static object ValueOf(DbDataReader reader, int index) => reader.GetValue(index) switch
    {
        IPAddress => NetworkOf(reader.GetFieldValue<NpgsqlInet>(index)),
        IPAddress[] => Array.ConvertAll(reader.GetFieldValue<NpgsqlInet?[]>(index), one => one is { } inet ? NetworkOf(inet) : null),
        string text when text.EndsWith(' ') && reader.GetDataTypeName(index).Split('(')[0] is "character" or "bpchar" => text.TrimEnd(' '),
        var value => value,
    };

    private static string NetworkOf(NpgsqlInet inet) =>
        inet.Netmask == inet.Address.GetAddressBytes().Length * 8 ? inet.Address.ToString() : $"{inet.Address}/{inet.Netmask}";
}
