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

    private static readonly char[] BetweenAliases = [',', ';', ' ', '\n'];

    public static ImportedFile Read(ReadOnlySpan<byte> octets, ImportOptions options)
    {
        var text = ImportText.Decode(octets);
        var users = new ImportedUsers(options, text);
        if (CsvTable.Read(text.Text, out var unclosed) is not [var (first, headings, _), .. var rows])
        {
            users.Error(1, "the file is empty");
            return users.ToFile();
        }

        if (unclosed > 0)
        {
            users.Error(unclosed, "a quotation mark is never closed; one that belongs to a value is written twice, within quotation marks");
            return users.ToFile();
        }

        var (name, password, home, aliases) = (Find(headings, Names), Find(headings, Passwords), Find(headings, Homes), Find(headings, Aliases));
        if (name < 0 || (password < 0 && !options.IsHomesOnly))
        {
            users.Error(
                first, $"the first line must name the columns, among them {(name < 0 ? "email or user" : "password")}; known are email, password, home, aliases, disabled");
            return users.ToFile();
        }

        // If the table is the result of a Dovecot password query, its columns are passdb fields. In other tables, a column such as "host" can mean anything.
        var isPassdb = headings.Any(heading => heading.Trim() is "proxy" or "proxy_maybe" or "director_tag");
        string Heading(int column) => column < headings.Length ? headings[column].Trim() : "";
        bool IsField(int column) => isPassdb && ProxyFields.IsKnown(Heading(column));

        // Headings with blanks around them show a table that was typed with blanks for the eye.
        var isPadded = Array.Exists(headings, heading => heading != heading.Trim());
        foreach (var (line, fields, quoted) in rows)
        {
            string Written(int column) => column >= 0 && column < fields.Length ? fields[column] : "";
            string Field(int column) => NoValue.Strip(Written(column));
            if (users.Begin(line, CsvText.Unguarded(Field(name))) is not { } user)
            {
                continue;
            }

            var extra = Enumerable.Range(0, headings.Length).Where(IsField).Select(column => KeyValuePair.Create(Heading(column), Field(column)))
                .Where(field => field.Value.Length > 0).ToArray();
            var proxy = ProxyFields.Read(extra, user.Name);
            var secret = Written(password).Length > 0 && quoted[password] ? Written(password) : Written(password).Trim();
            if (users.WithPassword(user, secret, usual: null, proxy.HasNoPassword || proxy.Host is not null) is not { } known)
            {
                continue;
            }

            if (!isPadded && secret != Written(password) && IsClear(known))
            {
                users.Error(line, "the password begins or ends with a blank. Remove the blank, or put the password in quotation marks to keep it");
                continue;
            }

            var limits = users.NewLimits(line);
            for (var column = 0; column < Math.Max(fields.Length, headings.Length); column++)
            {
                if (column != name && column != password && column != home && column != aliases && !IsField(column)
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

    private static bool IsClear(ImportedUser user) =>
        user.ClearPassword is not null || (user.Password?.Split('{', '}') is ["", var scheme, ..] && PasswordParser.IsClear(scheme));

    // Tries the names in order, until one matches a heading. Returns the index of that column, or -1 if no name matches. The comparison ignores case, blanks,
    // "-" and "_".
    private static int Find(string[] headings, string[] names)
    {
        var known = Array.ConvertAll(headings, AccountLimits.Normal);
        return names.Select(name => Array.IndexOf(known, name)).FirstOrDefault(column => column >= 0, -1);
    }
}
