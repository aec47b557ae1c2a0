namespace MailProxy.Directory.Lists;

/// <summary>The columns of a table that name the user, for imports and for lists of users.</summary>
/// <param name="Domain">The column with the domain of names without one, or -1.</param>
/// <param name="Login">The column that is headed as the user's login name, or -1. It is not <paramref name="Name"/> if only another column has domains.</param>
internal sealed record NameColumns(int Name, int Domain, int Login)
{
    private static readonly string[] Logins = ["user", "users", "username", "login"];

    // The user's own name comes before an address, which may be one for recovery. "name" is often the person's.
    private static readonly string[] Headings = [.. Logins, "account", "mailbox", "email", "emailaddress", "mail", "address", "name"];

    /// <summary>Takes the first column that gives whole addresses, or else the first with names. Returns null if no heading is that of a name.</summary>
    public static NameColumns? Find(CsvRow headings, IReadOnlyList<CsvRow> rows)
    {
        if (headings.ColumnsOf(Headings) is not [var first, ..] columns)
        {
            return null;
        }

        var (domain, login) = (headings.ColumnOf("domain"), headings.ColumnOf(Logins));
        bool IsWhole(CsvRow row, int column) => IsAddress(row[column]) || (column == login && !NoValue.Is(row[column]) && !NoValue.Is(row[domain]));
        return new(columns.FirstOrDefault(column => rows.Any(row => IsWhole(row, column)), first), domain, login);
    }

    public static bool IsAddress(string field) => field.Contains('@', StringComparison.Ordinal);

    /// <summary>Returns the user's name, with its domain if the row has one. Returns an empty string if the row has no name.</summary>
    public string NameOf(CsvRow row)
    {
        var (name, domain) = (CsvText.Unguarded(NoValue.Strip(row[Name])), NoValue.Strip(row[Domain]));
        return name.Length == 0 || domain.Length == 0 || IsAddress(name) ? name : $"{name}@{domain}";
    }
}
