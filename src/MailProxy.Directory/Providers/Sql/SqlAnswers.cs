namespace MailProxy.Directory.Providers.Sql;

internal static class SqlAnswers
{
    /// <summary>The maximum number of passwords of one user. Fifty passwords can be compared within a second.</summary>
    public const int MaxPasswords = 50;

    /// <summary>Checks the column names of a result, even if it has no rows. Returns null if the names are valid.</summary>
    public static SqlFault? CheckColumns(SqlQuery query, SqlQueryKind kind, SqlRows rows)
    {
        bool has(string column) => rows.Columns.Contains(column);
        var problem = kind switch
        {
            SqlQueryKind.Domain => null,
            _ when !has("name") => "returns no column name",
            SqlQueryKind.Address => null,
            _ when query.JudgesPassword && !has("verdict") => "uses @password but returns no column verdict",
            _ when !query.JudgesPassword && has("verdict") => "returns a column verdict but does not use @password",
            _ when has("verdict") && has("password") => "returns both verdict and password; one of them decides",
            _ when !has("verdict") && !has("password") => "returns neither a column password nor a column verdict",
            _ when rows.Columns.Distinct().Count() < rows.Columns.Count => "returns two columns of one name",
            _ => null,
        };
        return problem is null ? null : new SqlFault($"{query.Name} {problem}");
    }

    /// <summary>Reads the rows of the UserQuery. If the query returns no rows, the user does not exist.</summary>
    public static (IReadOnlyList<SqlCandidate> Candidates, SqlFault? Fault) Candidates(SqlQuery query, SqlRows rows, string protocol)
    {
        if (CheckColumns(query, SqlQueryKind.User, rows) is { } fault)
        {
            return ([], fault);
        }

        if (rows.Values.Count > MaxPasswords)
        {
            return ([], new SqlFault($"{query.Name} returns more than {MaxPasswords} rows for one name", IsOfQuestion: true) { HasAnswered = true });
        }

        try
        {
            SqlCandidate[] candidates = [.. rows.Values.Select(values => Candidate(new SqlUserRow(rows, values), protocol))];
            if (PasswordLock.DisablesAccount(Array.ConvertAll(candidates, one => new PasswordMark(one.Label.Length == 0, one.IsLocked, one.Hash is not null))))
            {
                candidates = Array.ConvertAll(candidates, candidate => candidate with { IsAccountLocked = true });
            }

            return candidates.Select(candidate => candidate.User.Name).Distinct().Count() > 1
                ? ([], new SqlFault($"{query.Name} returns different users for one name", IsOfQuestion: true) { HasAnswered = true })
                : (candidates, null);
        }
        catch (SqlRowException exception)
        {
            return ([], new SqlFault($"{query.Name}: {exception.Message}", IsOfQuestion: true) { HasAnswered = true });
        }
    }

    public static (IReadOnlyList<SqlMember> Members, SqlFault? Fault) Members(SqlQuery query, SqlRows rows)
    {
        if (CheckColumns(query, SqlQueryKind.Address, rows) is { } fault)
        {
            return ([], fault);
        }

        try
        {
            return ([.. rows.Values.SelectMany(values => new SqlUserRow(rows, values).Members())], null);
        }
        catch (SqlRowException exception)
        {
            return ([], new SqlFault($"{query.Name}: {exception.Message}", IsOfQuestion: true) { HasAnswered = true });
        }
    }

    /// <summary>
    /// Reads the rows of the DomainQuery. The domain is local if the first column of any row has a value other than false, 0 or NULL. This allows queries such
    /// as <c>SELECT EXISTS (...)</c> and <c>SELECT count(*)</c>.
    /// </summary>
    public static bool IsOurs(SqlRows rows) => rows.Values.Any(values => values is [{ } first, ..] && (first is "" || SqlUserRow.Truth(first) != false));

    private static SqlCandidate Candidate(SqlUserRow row, string protocol)
    {
        PasswordHash? hash = null;
        string? problem = null;
        var isLocked = false;
        if (row.Password() is { } stored && !string.IsNullOrWhiteSpace(stored))
        {
            // Databases that were set up for other mail servers often store crypt(3) hashes without a prefix such as {CRYPT}.
            _ = PasswordParser.TryParse(stored.StartsWith('$') ? $"{{CRYPT}}{stored}" : stored, out hash, out problem);
            if (hash is null && PasswordLock.IsLocked(stored, mayBeClear: false, out hash))
            {
                (isLocked, problem) = (true, null);
            }
        }

        var protocols = row.Words("protocols");
        return new SqlCandidate(
            row.User(), hash, row.Flag("verdict"), row.Text("label") ?? "",
            protocols is null || protocols.Count == 0 || protocols.Contains(protocol, StringComparer.OrdinalIgnoreCase),
            row.Flag("disabled") ?? false, row.Flag("expired") ?? false,
            (row.Words("may_act_as") ?? []).Select(name => name == SqlCandidate.Everybody ? name : AddressName.Parse(name, null)?.ToString()).OfType<string>().ToHashSet(StringComparer.Ordinal),
            problem)
        { IsLocked = isLocked };
    }
}

/// <param name="Text">One sentence for the log and for <c>/readyz</c>, without secrets.</param>
/// <param name="IsOfQuestion">True if the fault concerns only this user or address, for example because its data is not valid.</param>
internal sealed record SqlFault(string Text, bool IsOfQuestion = false)
{
    /// <summary>True if the database answered, but its data about this user cannot be used.</summary>
    public bool HasAnswered { get; init; }
}

/// <param name="Values">The rows, each as an array of values. An SQL NULL is null.</param>
internal sealed record SqlRows(IReadOnlyList<string> Columns, IReadOnlyList<object?[]> Values)
{
    /// <summary>The maximum number of rows that a query may return. Each member of an alias is a row, so this is also the maximum number of members.</summary>
    public const int MaxRows = 1000;
}
