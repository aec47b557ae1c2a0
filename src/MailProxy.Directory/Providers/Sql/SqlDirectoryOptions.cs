namespace MailProxy.Directory.Providers.Sql;

/// <summary>The settings in the section <c>Directory:Sql</c>: a PostgreSQL, MySQL or SQLite database with users.</summary>
public sealed class SqlDirectoryOptions
{
    /// <summary>
    /// PostgreSQL and MySQL: connection string as Npgsql or MySqlConnector reads it, e.g. Host=db1,db2;Database=mail;Username=mailproxy;SSL Mode=VerifyFull.
    /// Hosts are tried in this order. Keep the password in PasswordFile, or in an environment variable as ${NAME}. With MySQL, the proxy returns to an earlier
    /// host when it answers again.
    /// </summary>
    public string ConnectionString { get; set; } = "";

    /// <summary>PostgreSQL and MySQL: file with the password on its first line. It is read whenever a connection is opened.</summary>
    public string PasswordFile { get; set; } = "";

    /// <summary>SQLite: the database file. It is opened only for reading. If the file is replaced, the new file is opened.</summary>
    public string Path { get; set; } = "";

    /// <summary>Domain that is added to user names without a domain. Empty: every user name must have a domain.</summary>
    public string DefaultDomain { get; set; } = "";

    /// <summary>
    /// PostgreSQL and MySQL: maximum number of connections to each server; with MySQL, as many again may replace connections that hang. SQLite: number of
    /// threads.
    /// </summary>
    /// <remarks>
    /// A query takes less than a millisecond, so eight connections serve thousands of logins per second. By default, a PostgreSQL server allows 100
    /// connections, which is enough for a dozen proxies.
    /// </remarks>
    [Range(1, 1000)]
    public int Connections { get; set; } = 8;

    /// <summary>Timeout of one lookup, including the wait for a connection.</summary>
    /// <remarks>The default is shorter than the time after which mail programs give up: 10 to 30 s.</remarks>
    [Range(typeof(TimeSpan), "00:00:00.1", "00:01:00")]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Maximum number of lookups that wait for a connection. Any further lookup fails with a temporary error.</summary>
    /// <remarks>Each waiting lookup takes about 1 KB of memory.</remarks>
    [Range(0, 1_000_000)]
    public int Waiting { get; set; } = 4096;

    /// <summary>PostgreSQL and MySQL: use prepared statements. Behind a pooler for PostgreSQL, such as pgbouncer, prepared statements are never used.</summary>
    public bool Prepare { get; set; } = true;

    /// <summary>
    /// Product whose table layout the database has. The proxy chooses its built-in queries by this value. The value mailproxy works with every database; the
    /// other values work only with MySQL and MariaDB.
    /// </summary>
    [AllowedValues(SqlSchema.Own, "postfixadmin", "mailcow", "iredmail", "ispconfig")]
    public string Schema { get; set; } = SqlSchema.Own;

    /// <summary>
    /// Query that finds the user who logs in. The login name is in @user. The query may also use @local, @domain, @protocol, @client and @password. @user is
    /// local@domain, in lower case. In PostgreSQL, write @client::inet. If empty, the proxy uses its built-in query for Schema.
    /// </summary>
    public string UserQuery { get; set; } = "";

    /// <summary>
    /// Query that finds who gets the mail for the address @user. It may also use @local and @domain. If empty, the proxy uses its built-in query for Schema.
    /// </summary>
    public string AddressQuery { get; set; } = "";

    /// <summary>
    /// Query that tells whether @domain is a local domain. A row means yes, unless its value is false, 0, 'n' or NULL. If empty, the proxy uses its built-in
    /// query for Schema.
    /// </summary>
    public string DomainQuery { get; set; } = "";

    /// <summary>
    /// Query that lists the users for operators' commands. It returns up to 1,000 names after @after in the column name, ordered by name. If empty, the
    /// built-in query for Schema is used, unless UserQuery is set: then there is no list.
    /// </summary>
    public string ListQuery { get; set; } = "";

    /// <summary>False if the built-in list would be that of other tables than those in which users are looked up.</summary>
    internal bool HasList => !string.IsNullOrWhiteSpace(ListQuery) || string.IsNullOrWhiteSpace(UserQuery);

    internal IEnumerable<string> Validate(string path, SqlDialect dialect) =>
        (dialect == SqlDialect.Sqlite ? ValidateFile(path) : ValidateConnection(path, dialect)).Concat(ValidateBounds(path))
            .Concat(SqlSchema.FindProblem(Schema, dialect) is { } problem ? [$"{path}:{nameof(Schema)}: {problem}"] : ValidateQueries(path, dialect));

    internal SqlDirectoryOptions With(string connectionString)
    {
        var copy = (SqlDirectoryOptions)MemberwiseClone();
        copy.ConnectionString = connectionString;
        return copy;
    }

    /// <summary>Returns the configured query. If none is configured, returns the built-in query.</summary>
    internal string TextOf(SqlQueryKind kind, SqlDialect dialect)
    {
        var text = kind switch
        {
            SqlQueryKind.User => UserQuery,
            SqlQueryKind.Address => AddressQuery,
            SqlQueryKind.List => ListQuery,
            _ => DomainQuery,
        };
        return string.IsNullOrWhiteSpace(text) ? SqlSchema.Query(kind, dialect, Schema) : text;
    }

    private IEnumerable<string> ValidateFile(string path)
    {
        if (string.IsNullOrWhiteSpace(Path))
        {
            yield return $"{path}:{nameof(Path)}: is empty; create a database with 'sqlite3 users.db < config/sql/sqlite.sql'.";
        }
        else if (!System.IO.File.Exists(Path))
        {
            yield return $"{path}:{nameof(Path)}: there is no file '{Path}'; create it with 'sqlite3 {Path} < config/sql/sqlite.sql'.";
        }

        if (ConnectionString.Length > 0)
        {
            yield return $"{path}:{nameof(ConnectionString)}: is for postgresql and mysql; sqlite takes {nameof(Path)}.";
        }
    }

    private IEnumerable<string> ValidateConnection(string path, SqlDialect dialect)
    {
        if (string.IsNullOrWhiteSpace(ConnectionString))
        {
            yield return $"{path}:{nameof(ConnectionString)}: is empty; write for example Host=db.example.org;Database=mail;Username=mailproxy;SSL Mode=VerifyFull.";
        }
        else if ((dialect == SqlDialect.MySql ? MySqlSettings.FindProblem(this) : PostgresSource.FindProblem(this)) is { } problem)
        {
            yield return $"{path}:{nameof(ConnectionString)}: {problem}";
        }

        if (PasswordFile.Length > 0 && Directory.PasswordFile.FindProblem(PasswordFile) is { } unreadable)
        {
            yield return $"{path}:{nameof(PasswordFile)}: {unreadable}.";
        }

        if (Path.Length > 0)
        {
            yield return $"{path}:{nameof(Path)}: is for sqlite; postgresql and mysql take {nameof(ConnectionString)}.";
        }
    }

    private IEnumerable<string> ValidateBounds(string path)
    {
        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        if (DefaultDomain.Length > 0 && AddressName.ParseDomain(DefaultDomain) is null)
        {
            yield return $"{path}:{nameof(DefaultDomain)}: '{DefaultDomain}' is not a domain.";
        }
    }

    private IEnumerable<string> ValidateQueries(string path, SqlDialect dialect)
    {
        foreach (var kind in Enum.GetValues<SqlQueryKind>())
        {
            if (!SqlQueryParser.TryParse(kind, TextOf(kind, dialect), out _, out var error))
            {
                yield return $"{path}:{kind}Query: {error}.";
            }
        }
    }
}
