namespace MailProxy.Directory.Providers.Ldap;

/// <summary>Sends searches and password checks to the LDAP servers. The methods block, so they must be called on the LDAP provider's own threads.</summary>
internal sealed class LdapQueries
{
    private readonly LdapDirectoryOptions _options;
    private readonly ServerSet<LdapServer> _servers;
    private readonly AccountReader _reader;
    private readonly FilterTemplate _user;
    private readonly FilterTemplate _address;
    private readonly FilterTemplate? _domain;
    private readonly TimeSpan _timeout;

    public LdapQueries(LdapDirectoryOptions options, ServerSet<LdapServer> servers)
    {
        (_options, _servers, _reader) = (options, servers, new AccountReader(options));
        (_user, _address) = (Template(options.UserFilter), Template(options.AddressFilter));
        _domain = options.DomainFilter.Length == 0 ? null : Template(options.DomainFilter);
        // The time is rounded up, because the LDAP library ignores fractions of a second and treats 0 as "do not wait".
        _timeout = TimeSpan.FromSeconds(Math.Ceiling(options.Timeout.TotalSeconds));
    }

    /// <summary>Finds the user who logs in with this name. Returns null if no user has the name.</summary>
    /// <exception cref="LdapFaultException">The directory did not answer, or several entries have this name.</exception>
    public LdapAccount? FindUser(LdapName name, Deadline deadline)
    {
        var entries = Search(_options.Base, Scope, _user, name, _reader.OfLogins, deadline).Where(entry => EntryKinds.Of(entry, "") == EntryKind.User).ToList();
        if (entries.Count > 1)
        {
            throw new LdapFaultException(
                LdapFault.Unusable, $"{nameof(_options.UserFilter)} finds several entries for one name: {entries[0].Dn} and {entries[1].Dn}");
        }

        return entries.Count == 0 ? null : _reader.Read(entries[0])
            ?? throw new LdapFaultException(LdapFault.Unusable, $"{entries[0].Dn} has no '{_options.Name}' that is a user's name");
    }

    /// <exception cref="LdapFaultException">The directory did not answer.</exception>
    public IReadOnlyList<LdapEntry> FindAddress(LdapName name, Deadline deadline) =>
        Search(_options.Base, Scope, _address, name, _reader.OfAddresses, deadline);

    /// <summary>Finds an entry by its distinguished name (DN). Returns null if the entry does not exist.</summary>
    /// <exception cref="LdapFaultException">The directory did not answer.</exception>
    public LdapEntry? FindEntry(string dn, Deadline deadline) =>
        Search(dn, SearchScope.Base, "(objectClass=*)", _reader.OfAddresses, deadline, mayLack: true) is [var entry, ..] ? entry : null;

    public LdapAccount? Read(LdapEntry entry) => _reader.Read(entry);

    /// <summary>Returns true if the directory has the domain, or null if the settings have no filter for domains.</summary>
    /// <exception cref="LdapFaultException">The directory did not answer.</exception>
    public bool? IsDomain(LdapName name, Deadline deadline) =>
        _domain is null
            ? null : Search(
                _options.DomainBase.Length > 0 ? _options.DomainBase : _options.Base, SearchScope.Subtree, _domain, name, [AccountReader.ObjectClass],
                deadline).Count > 0;

    /// <summary>Checks a user's password by logging in to the LDAP server as that user.</summary>
    /// <param name="password">The password, which must not be empty or contain a NUL.</param>
    /// <exception cref="LdapFaultException">The directory did not answer.</exception>
    public BindVerdict Bind(string dn, string password, Deadline deadline)
    {
        // If the name or the password is empty, some servers accept the login, but treat it as anonymous (RFC 4513 5.1.2).
        ArgumentException.ThrowIfNullOrEmpty(password);
        ArgumentException.ThrowIfNullOrEmpty(dn);
        return _servers.Ask(asUser: true, deadline, connection =>
        {
            var answer = LdapBind.Ask(connection, dn, password, _timeout);
            return BindJudge.Judge(dn, answer) ?? throw LdapFaults.Of(answer, $"cannot bind as {dn}");
        });
    }

    /// <summary>The filter of logins, widened to all users.</summary>
    public string AllUsers => _user.ForAll();

    public SearchScope Scope => _options.Scope == LdapScope.OneLevel ? SearchScope.OneLevel : SearchScope.Subtree;

    // Searches for a name. If a name with an international domain is not found, the search is repeated with the domain in Unicode.
    private IReadOnlyList<LdapEntry> Search(string below, SearchScope scope, FilterTemplate filter, LdapName name, string[] attributes, Deadline deadline) =>
        Search(below, scope, filter.For(name), attributes, deadline) is var found && (found.Count > 0 || name.InLetters is not { } letters)
            ? found
            : Search(below, scope, filter.For(letters), attributes, deadline);

    private IReadOnlyList<LdapEntry> Search(string below, SearchScope scope, string filter, string[] attributes, Deadline deadline, bool mayLack = false)
    {
        var found = Ask(below, scope, filter, attributes, deadline, mayLack);
        return found.Any(entry => entry.Unread.Count > 0) ? [.. found.Select(entry => Complete(entry, deadline))] : found;
    }

    // If the server returned only some of an attribute's values, this method fetches the rest. The setting Members limits the number of values.
    private LdapEntry Complete(LdapEntry entry, Deadline deadline)
    {
        foreach (var (attribute, first) in entry.Unread)
        {
            for (int? next = first; next is { } from;)
            {
                if (entry[attribute].Length > _options.Members)
                {
                    throw new LdapFaultException(
                        LdapFault.Unusable, $"{entry.Dn} has more than {_options.Members} values of '{attribute}' ({nameof(_options.Members)})");
                }

                var piece = Ask(entry.Dn, SearchScope.Base, "(objectClass=*)", [ValueRange.From(attribute, from)], deadline, mayLack: true);
                if (piece is not [{ } rest] || (rest.Unread.TryGetValue(attribute, out var then) && then <= from))
                {
                    throw new LdapFaultException(LdapFault.Refused, $"{entry.Dn} does not return its values of '{attribute}' from number {from} on");
                }

                entry = entry.With(attribute, rest[attribute]);
                next = rest.Unread.TryGetValue(attribute, out then) ? then : null;
            }
        }

        return entry;
    }

    private IReadOnlyList<LdapEntry> Ask(string below, SearchScope scope, string filter, string[] attributes, Deadline deadline, bool mayLack) =>
        _servers.Ask(asUser: false, deadline, connection =>
        {
            try
            {
                var request = new SearchRequest(below, filter, scope, attributes) { SizeLimit = _options.Members, TimeLimit = _timeout };
                var response = (SearchResponse)connection.SendRequest(request, _timeout);
                return (IReadOnlyList<LdapEntry>)[.. response.Entries.Cast<SearchResultEntry>().Select(LdapEntry.From)];
            }
            catch (DirectoryOperationException exception) when (mayLack && exception.Response?.ResultCode == ResultCode.NoSuchObject)
            {
                return [];
            }
            catch (DirectoryException exception)
            {
                throw LdapFaults.Of(exception, $"cannot search below '{below}'");
            }
        });

    private static FilterTemplate Template(string text) =>
        FilterTemplate.TryParse(text, out var template, out var error) ? template : throw new ArgumentException(error, nameof(text));
}

/// <summary>The depth of a search below the base entry (RFC 4511 4.5.1.2).</summary>
public enum LdapScope
{
    Subtree,

    OneLevel,
}
