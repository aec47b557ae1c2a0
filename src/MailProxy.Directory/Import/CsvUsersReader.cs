namespace MailProxy.Directory.Import;

/// <summary>Reads users from a CSV file that a spreadsheet or a database has written. The first line of the file must name the columns.</summary>
public static class CsvUsersReader
{
    // The possible headings of the column with the login name. If a file has several of these headings, the first match in this list is used. "name" comes
    // last, because a column with this heading often contains the person's real name.
    private static readonly string[] Names = ["email", "emailaddress", "mail", "address", "username", "user", "login", "name"];
    private static readonly string[] Passwords = ["password", "passwd", "hash"];
    private static readonly string[] Homes = ["home", "store"];
    private static readonly string[] Aliases = ["aliases", "alias"];
    private static readonly string[] Disabled = ["disabled"];

    // The mysql command prints NULL for an empty column.
    private const string Null = "NULL";

    private static readonly char[] BetweenAliases = [',', ';', ' ', '\n'];

    public static ImportedFile Read(ReadOnlySpan<byte> octets, ImportOptions options)
    {
        var text = ImportText.Decode(octets);
        var users = new ImportedUsers(options, text);
        if (CsvTable.Read(text.Text, out var unclosed) is not [var (first, headings), .. var rows])
        {
            users.Error(1, "the file is empty");
            return users.ToFile();
        }

        if (unclosed > 0)
        {
            users.Error(unclosed, "a quotation mark is never closed; one that belongs to a value is written twice, within quotation marks");
            return users.ToFile();
        }

        var (name, password, home, aliases, disabled) = (Find(headings, Names), Find(headings, Passwords), Find(headings, Homes), Find(headings, Aliases),
            Find(headings, Disabled));
        if (name < 0 || (password < 0 && !options.IsHomesOnly))
        {
            users.Error(
                first, $"the first line must name the columns, among them {(name < 0 ? "email or user" : "password")}; known are email, password, home, aliases, disabled");
            return users.ToFile();
        }

        // If the table is the result of a Dovecot password query, its columns are passdb fields. In other tables, a column such as "host" can mean anything.
        var isPassdb = headings.Any(heading => heading.Trim() is "proxy" or "proxy_maybe" or "director_tag");
        bool IsField(int column) =>
            isPassdb && column < headings.Length && headings[column].Trim() is var heading && (heading == "allow_nets" || ProxyFields.IsKnown(heading));
        foreach (var (line, fields) in rows)
        {
            string Field(int column) => column >= 0 && column < fields.Length ? fields[column] : "";
            if (users.Begin(line, Field(name).Trim()) is not { } user)
            {
                continue;
            }

            var extra = Enumerable.Range(0, headings.Length).Where(IsField).Select(column => KeyValuePair.Create(headings[column].Trim(), Field(column).Trim()))
                .Where(field => field.Value is not ("" or Null)).ToArray();
            var proxy = ProxyFields.Read(extra, user.Name);
            var written = isPassdb && Field(password) == Null ? "" : Field(password);
            if (users.WithPassword(user, written, usual: null, proxy.HasNoPassword || proxy.Host is not null) is not { } known)
            {
                continue;
            }

            if (Truth(Field(disabled)) is not { } isDisabled)
            {
                users.Error(line, $"'{Field(disabled)}' in the column disabled is neither yes nor no");
                continue;
            }

            known = known with
            {
                Home = Field(home).Trim() is { Length: > 0 } store ? store : null,
                Aliases = Field(aliases).Split(BetweenAliases, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
                IsDisabled = isDisabled,
            };
            users.Add(users.WithFields(known, extra, proxy));
            for (var column = 0; column < fields.Length; column++)
            {
                if (fields[column].Length > 0 && column != name && column != password && column != home && column != aliases && column != disabled
                    && !IsField(column))
                {
                    users.Ignore(column < headings.Length && headings[column].Trim().Length > 0 ? headings[column].Trim() : "a column without a heading");
                }
            }
        }

        return users.ToFile();
    }

    // Tries the names in order, until one matches a heading. Returns the index of that column, or -1 if no name matches. The comparison ignores case, blanks,
    // "-" and "_".
    private static int Find(string[] headings, string[] names)
    {
        var known = Array.ConvertAll(headings, heading => string.Concat(heading.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant());
        return names.Select(name => Array.IndexOf(known, name)).FirstOrDefault(column => column >= 0, -1);
    }

    private static bool? Truth(string text) => text.Trim().ToLowerInvariant() switch
    {
        "" or "no" or "false" or "0" or "n" => false,
        "yes" or "true" or "1" or "y" or "x" => true,
        _ => null,
    };
}
