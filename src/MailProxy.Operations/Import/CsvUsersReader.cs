using MailProxy.Directory.Lists;
using MailProxy.Directory.Providers.File;

namespace MailProxy.Operations.Import;

/// <summary>Reads users from a CSV file that a spreadsheet or a database has written. The first line of the file must name the columns.</summary>
public static class CsvUsersReader
{
    private static readonly string[] Passwords = ["password", "passwd", "hash"];
    private static readonly string[] Homes = ["home", "store"];
    private static readonly string[] Aliases = ["aliases", "alias"];

    private static readonly char[] BetweenAliases = [',', ';', ' ', '\n'];

    public static ImportedFile Read(ReadOnlySpan<byte> octets, ImportOptions options)
    {
        if (ImportText.LacksMark(octets))
        {
            return ImportedFile.WithoutMark;
        }

        var users = new ImportedUsers(options);
        string[] lines = [.. ImportText.AllLines(octets.ToArray(), Encoding.UTF8)];
        var table = CsvTable.Read(lines, trims: false);

        // Headings with blanks around them show a table that was typed with blanks for the eye.
        var isPadded = table.Count > 0 && Array.Exists(table[0].Fields, heading => heading != heading.Trim());
        table = isPadded ? CsvTable.Read(lines, trims: true) : table;
        if (table is not [var first, .. var rows])
        {
            users.Error(1, "the file is empty");
            return users.ToFile();
        }

        if (table.Find(row => row.IsMalformed) is { } malformed)
        {
            users.Error(
                malformed.Line,
                "a quotation mark is never closed, or has text outside of it; one that belongs to a value is written twice, within quotation marks");
            return users.ToFile();
        }

        var (headings, names) = (first.Fields, NameColumns.Find(first, rows));
        var (password, home, aliases) = (first.ColumnOf(Passwords), first.ColumnOf(Homes), first.ColumnOf(Aliases));
        if (names is null || (password < 0 && !options.IsHomesOnly))
        {
            var missing = names is null ? "email or user" : "password";
            users.Error(first.Line, $"the first line must name the columns, among them {missing}; known are email, password, home, aliases, disabled");
            return users.ToFile();
        }

        // If the table is the result of a Dovecot password query, its columns are passdb fields. In other tables, a column such as "host" can mean anything.
        var isPassdb = headings.Any(heading => heading.Trim() is "proxy" or "proxy_maybe" or "director_tag");
        string Heading(int column) => first[column].Trim();
        bool IsField(int column) => isPassdb && ProxyFields.IsKnown(Heading(column));

        var named = Array.FindLastIndex(headings, heading => !string.IsNullOrWhiteSpace(heading)) + 1;
        int[] read = [names.Name, names.Domain, home, aliases, .. Enumerable.Range(0, headings.Length).Where(IsField)];
        var twins = read.Where(column => column >= 0).SelectMany(column => TwinsOf(first, column, [CsvRow.Normal(first[column])]))
            .Concat(options.IsHomesOnly ? [] : TwinsOf(first, password, Passwords)).ToList();
        foreach (var row in rows)
        {
            var line = row.Line;
            string Field(int column) => NoValue.Strip(row[column]);
            if (row.Fields.Length > headings.Length || !row.Fields.Skip(named).All(string.IsNullOrWhiteSpace))
            {
                users.Error(line, "has more fields than the first line has headings. Put a value that contains the separator in quotation marks");
                continue;
            }

            if (ProblemOf(row, first, twins) is { } problem)
            {
                users.Error(line, problem);
                continue;
            }

            if (users.Begin(line, names.NameOf(row)) is not { } user)
            {
                continue;
            }

            if (names.Login != names.Name && AddressName.Parse(Field(names.Login), options.DefaultDomain) is { } login && login.ToString() != user.Name)
            {
                users.Error(line, $"the columns {Heading(names.Login)} and {Heading(names.Name)} name different users. Rename the one that is not the account");
                continue;
            }

            var extra = Enumerable.Range(0, headings.Length).Where(IsField).Select(column => KeyValuePair.Create(Heading(column), Field(column)))
                .Where(field => field.Value.Length > 0).ToArray();
            var proxy = ProxyFields.Read(extra, user.Name);
            var secret = row.IsQuoted(password) ? row[password] : row[password].Trim();
            if (users.WithPassword(user, secret, usual: null, proxy.HasNoPassword || proxy.Host is not null) is not { } known)
            {
                continue;
            }

            if (!isPadded && secret != row[password] && known.HasClearPassword)
            {
                users.Error(line, "the password begins or ends with a blank. Remove the blank, or put the password in quotation marks to keep it");
                continue;
            }

            var limits = users.NewLimits(line);
            for (var column = 0; column < headings.Length; column++)
            {
                if (column != names.Name && column != names.Domain && column != password && column != home && column != aliases && !IsField(column)
                    && !limits.Take(Heading(column), Field(column)) && Field(column).Length > 0)
                {
                    users.Ignore(Heading(column).Length > 0 ? Heading(column) : "a column without a heading");
                }
            }

            known = known with
            {
                Home = Field(home) is { Length: > 0 } store ? store : null,
                Aliases = [.. Field(aliases).Split(BetweenAliases, StringSplitOptions.TrimEntries).Where(alias => !NoValue.Is(alias))],
            };
            users.Add(limits.ApplyTo(users.WithProxy(known, proxy)));
        }

        return users.ToFile();
    }

    // Pairs a column that is read with each other column that has one of these headings.
    private static IEnumerable<(int Read, int Other)> TwinsOf(CsvRow headings, int column, string[] names) => Enumerable.Range(0, headings.Fields.Length)
        .Where(other => other != column && names.Contains(CsvRow.Normal(headings[other]))).Select(other => (column, other));

    private static string? ProblemOf(CsvRow row, CsvRow headings, List<(int Read, int Other)> twins)
    {
        if (row.JoinsRows)
        {
            return "quotation marks join this line and the next, which both look like rows. Remove the stray marks, or the line break";
        }

        var hasHeadings = row.Fields.SequenceEqual(headings.Fields, StringComparer.OrdinalIgnoreCase)
            || (row.ColumnOf(Passwords) >= 0 && NameColumns.Find(row, []) is not null && !row.Fields.Any(NameColumns.IsAddress));
        if (hasHeadings)
        {
            return "has headings, as if two tables were joined. Import each by itself. If this is a user, write the name with its domain";
        }

        foreach (var (read, other) in twins)
        {
            if (!NoValue.Is(row[other]) && row[other] != row[read])
            {
                return $"the columns {read + 1} and {other + 1} ({headings[read].Trim()}) have different values. Remove or rename one of them";
            }
        }

        return null;
    }
}
