using MailProxy.Directory.Lists;
using MailProxy.Directory.Passwords;
using MailProxy.Directory.Providers.File;

namespace MailProxy.Operations.Import;

/// <summary>
/// Collects the imported users, and any errors, while another product's file is read. Names and passwords are checked in the same way for all file formats.
/// </summary>
internal sealed class ImportedUsers(ImportOptions options)
{
    public const string NoServer = "names no server, so the user's store is not changed";

    private const string Locked = "{CRYPT}!";

    private readonly Dictionary<string, int> _lines = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _positions = new(StringComparer.Ordinal);
    private readonly List<ImportedUser> _users = [];
    private readonly List<string> _errors = [];
    private readonly SortedDictionary<string, int> _ignored = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Dictionary<string, string>> _servers = new(StringComparer.Ordinal);
    private readonly LineNotes _notes = new();
    private int _refusedLine;

    public ImportedFile ToFile() => new(_users, _errors, _ignored)
    {
        Notes = _notes.ToList(),
        Servers = [.. _servers.Select(server => new ImportedServer(server.Key) { Meta = server.Value })],
    };

    /// <param name="problem">Must not repeat a value: a separator too many or too few puts a password into any field.</param>
    public void Error(int line, string problem)
    {
        _refusedLine = line;
        _errors.Add(string.Create(CultureInfo.InvariantCulture, $"line {line}: {problem}"));
    }

    /// <summary>Counts a field that is not imported. The import's report lists the fields that are not imported.</summary>
    public void Ignore(string what) => _ignored[what] = _ignored.GetValueOrDefault(what) + 1;

    /// <summary>Adds a note for the operator about a line of the imported file.</summary>
    public void Note(int line, string text) => _notes.Add(line, text);

    /// <param name="port">The server's port, or null if the server has the usual port for each protocol.</param>
    /// <param name="meta">The server's TLS mode and login method, with the same keys and values as in a store's metadata in Consul.</param>
    public void AddServer(ImportedUser user, string host, string? port, IReadOnlyDictionary<string, string> meta)
    {
        if (port is { Length: > 0 } && !ushort.TryParse(port, CultureInfo.InvariantCulture, out _))
        {
            Error(user.Line, "the port is not a number up to 65535");
            return;
        }

        if (!user.HadDomain)
        {
            Note(user.Line, "the server got the name without a domain. The proxy sends the whole name: Dovecot cuts it with auth_username_format = %Ln");
        }

        if (!_servers.TryGetValue(host, out var known))
        {
            _servers[host] = known = [];
        }

        var ports = port is null
            ? StorePorts.Usual(["imap", "pop3", "lmtp", "sieve"], meta.GetValueOrDefault("tls", "none"))
            : new Dictionary<string, string> { [StorePorts.ProtocolOf(port) ?? "imap"] = port };
        if (port is not null && StorePorts.ProtocolOf(port) is null)
        {
            Note(user.Line, $"port {port} of {host}: the file does not say of which protocol. It is taken for IMAP");
        }

        foreach (var (key, value) in ports.Concat(meta))
        {
            if (!known.TryAdd(key, value) && known[key] != value)
            {
                Note(user.Line, $"{key}={value} of {host}: a store has one value for all its users, and {known[key]} came first");
            }
        }
    }

    /// <summary>Returns a new user. If the name is not valid, or an earlier line has the same name, the method adds an error and returns null.</summary>
    public ImportedUser? Begin(int line, string name)
    {
        name = NoValue.Strip(name);
        if (IsUnreadable(line, name, "name") || IsMisleading(line, name, "name"))
        {
            return null;
        }

        if (AddressName.Parse(name, options.DefaultDomain)?.ToString() is not { } known)
        {
            // The text is not repeated: in a line of another format, it may contain the password.
            Error(line, name.Length == 0 ? "has no name"
                : !name.Contains('@', StringComparison.Ordinal) && options.DefaultDomain is null ? "the name has no domain; add one with --domain"
                : "the name is not of the form user@domain");
            return null;
        }

        if (!_lines.TryAdd(known, line))
        {
            Error(line, $"the name is in line {_lines[known].ToString(CultureInfo.InvariantCulture)} already; keep one");
            return null;
        }

        return new ImportedUser(line, known) { HadDomain = name.Contains('@', StringComparison.Ordinal) };
    }

    public AccountLimits NewLimits(int line) => new(this, line, options.Time.GetUtcNow());

    /// <summary>Makes a name an alias of an earlier user. Returns false if that user was not imported.</summary>
    public bool TryAddAlias(string owner, ImportedUser alias)
    {
        if (!_positions.TryGetValue(owner, out var at))
        {
            return false;
        }

        _users[at] = _users[at] with { Aliases = [.. _users[at].Aliases, alias.Name] };
        Note(alias.Line, "has the password and the home of an earlier user, and is imported as that user's alias");
        return true;
    }

    public void Add(ImportedUser user)
    {
        if (user.Line == _refusedLine || IsUnreadable(user.Line, user.Home ?? "", "home") || IsMisleading(user.Line, user.Home ?? "", "home")
            || user.Aliases.Any(alias => IsUnreadable(user.Line, alias, "alias") || IsMisleading(user.Line, alias, "alias"))
            || user.Attributes.Any(attribute => IsUnreadable(user.Line, attribute.Value, attribute.Key)))
        {
            return;
        }

        if (options.IsHomesOnly && (user.IsClosed || user.Attributes.Count > 0))
        {
            Note(user.Line, "closes or limits the account, but only stores are imported. Do the same in the users' file");
        }

        if (options.IsHomesOnly && user.Home is null)
        {
            Note(user.Line, NoServer);
            return;
        }

        _positions[user.Name] = _users.Count;
        _users.Add(user);
    }

    /// <summary>Adds the password to a user. If the password cannot be used to log in, the method adds an error and returns null.</summary>
    /// <param name="written">The password as the file writes it, with or without a scheme.</param>
    /// <param name="usual">
    /// The default password scheme of this file format, or null if there is none. A scheme in the password itself, or in the operator's options, takes
    /// precedence.
    /// </param>
    public ImportedUser? WithPassword(ImportedUser user, string written, string? usual, bool isElsewhere = false)
    {
        if (options.IsHomesOnly)
        {
            return user;
        }

        if (IsUnreadable(user.Line, written, "password"))
        {
            return null;
        }

        if (written.Contains('\n', StringComparison.Ordinal))
        {
            Error(user.Line, "the password has a line break, with which nobody can log in. Remove it, or a stray quotation mark");
            return null;
        }

        var scheme = options.Scheme ?? usual;
        if (NoValue.Is(written))
        {
            Error(
                user.Line, isElsewhere
                    ? "has no password, because the user's server checks it. --homes imports only the stores, for users who are known already"
                    : written.Trim().Length == 0 ? "has no password"
                    : "has no password, only an export's mark for an empty field. Write ! for a user who cannot log in");
            return null;
        }

        // If a password names its scheme, or begins with "$" (crypt(3)), the scheme in the import options is ignored.
        if ((Readable(written) ?? (written[0] == '$' ? Readable($"{{CRYPT}}{written}") : null)) is { } stored)
        {
            return user with { Password = stored };
        }

        if (scheme is not null && PasswordParser.IsClear(scheme))
        {
            // The text is not kept, because it may be a password in clear after all.
            if (PasswordLock.IsLocked(written, mayBeClear: true, out _))
            {
                Note(user.Line, "the password looks like the mark of a locked account, so it is locked. If it is a password, write {PLAIN} before it");
                return user with { Password = Locked };
            }

            return user with { ClearPassword = written };
        }

        var isMarked = written is "x" or ['!' or '*', ..];
        var whole = written[0] == '{' ? written : $"{{{(written == "x" || (isMarked && scheme is null) ? "CRYPT" : scheme)}}}{written}";
        if (PasswordParser.TryParse(whole, out _, out var problem) || (isMarked && PasswordLock.IsLocked(whole, mayBeClear: false, out _)))
        {
            return user with { Password = whole };
        }

        Error(user.Line, options.Scheme is null && written[0] != '{'
            ? "the password has no scheme. If the passwords are in clear, use --scheme PLAIN: they will be hashed. Otherwise name the scheme of the hashes, like --scheme SHA512-CRYPT"
            : $"the password {problem}");
        return null;
    }

    /// <summary>Copies these Dovecot passdb fields to the user: the mail server and <c>nologin</c>.</summary>
    public ImportedUser WithProxy(ImportedUser user, ProxyFields proxy)
    {
        foreach (var lost in proxy.Lost)
        {
            Note(user.Line, lost);
        }

        if (proxy.Host is { } host)
        {
            AddServer(user, host, proxy.Port, new Dictionary<string, string> { ["tls"] = proxy.Tls, ["login"] = proxy.Login });
        }

        return user with { Home = proxy.Host ?? proxy.Tag ?? user.Home, IsDisabled = user.IsDisabled || proxy.IsDisabled };
    }

    // Returns the password if it has a known scheme. Locked passwords are also returned, because a users' file may contain them.
    private static string? Readable(string stored) =>
        stored[0] == '{' && (PasswordParser.TryParse(stored, out _, out _) || PasswordLock.IsLocked(stored, mayBeClear: false, out _)) ? stored : null;

    private bool IsUnreadable(int line, string value, string what)
    {
        if (SecretFile.IsText(value))
        {
            return false;
        }

        Error(line, $"the {what} has letters that are not UTF-8; save the file as 'CSV UTF-8' or convert it by iconv");
        return true;
    }

    // Such a name looks like another one. Domains are not normalized here, so "u" with a separate diaeresis would give another domain than "ü".
    private bool IsMisleading(int line, string name, string what)
    {
        var domain = name.AsSpan(name.LastIndexOf('@') is var at and >= 0 ? at : name.Length);
        var problem = name.EnumerateRunes().Any(sign => Rune.GetUnicodeCategory(sign) == UnicodeCategory.Format) ? "an invisible character"
            : domain.ContainsAnyInRange('\u0300', '\u036F') ? "an accent that is separate from its letter"
            : null;
        if (problem is not null)
        {
            Error(line, $"the {what} has {problem}; type it again");
        }

        return problem is not null;
    }
}

/// <summary>The operator's options for an import. They supply what the imported file does not say.</summary>
/// <param name="DefaultDomain">The domain that is added to names without a domain. Null if every name must have a domain.</param>
/// <param name="Scheme">
/// The scheme to assume if the file names none for a password: for example <c>SHA512-CRYPT</c>, or <c>PLAIN</c> for passwords in clear. Null means the default
/// scheme of the file format.
/// </param>
public sealed record ImportOptions(string? DefaultDomain, string? Scheme)
{
    public bool IsHomesOnly { get; init; }

    /// <summary>The clock that decides whether an account or a password has expired.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
