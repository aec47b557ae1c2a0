namespace MailProxy.Directory.Providers.File;

/// <summary>
/// The users, aliases and domains of one version of the users' file. The data is in a few large arrays, because one object for each user would take more
/// memory.
/// </summary>
internal sealed class UserTable(
    FileDomains domains, string delimiters, OctetTable names, AddressMeaning[] meanings, UserEntry[] users, PasswordOctets passwords, OctetTable texts,
    OctetStore mayActAs, int[] several)
{
    /// <summary>In the list of users on whose behalf a user may log in, this value means "all users".</summary>
    public const int Everybody = -1;

    // If a client logs in with an unknown name, its password is compared with a real user's hash (see Decoy). This key decides whose hash is used. The key is
    // secret, so that clients cannot predict the choice.
    private readonly byte[] _decoyKey = RandomNumberGenerator.GetBytes(32);

    // The parsed passwords of users who have logged in. A password is parsed only once, because parsing takes longer than a comparison.
    private readonly StoredPassword[]?[] _opened = new StoredPassword[users.Length][];

    public int UserCount => users.Length;

    public IEnumerable<string> Domains => domains.All;

    /// <summary>The number of the first user without a home in each domain.</summary>
    public IEnumerable<int> Homeless
    {
        get
        {
            var seen = new OctetTable(domains.Count);
            return Enumerable.Range(0, users.Length).Where(user => users[user].Home < 0 && IsOfNewDomain(names[users[user].Name])).ToList();

            bool IsOfNewDomain(ReadOnlySpan<byte> name) => seen.Count == seen.Add(name[name.LastIndexOf((byte)'@')..]);
        }
    }

    /// <summary>The number of aliases in the file's top-level object <c>aliases</c>. Aliases that are listed in a user's entry do not count.</summary>
    public int GroupCount { get; init; }

    public int DomainCount => domains.Count;

    /// <summary>The domain that is added to names without a domain. Null if every name must have a domain.</summary>
    public string? DefaultDomain => domains.Default;

    /// <summary>
    /// The first alias that leads to a foreign domain, or null if there is none. A notice tells the operator that mail to foreign domains needs a relay.
    /// </summary>
    public FileError? Elsewhere { get; init; }

    /// <inheritdoc cref="GroupResolver.Subaddresses"/>
    public required IReadOnlyDictionary<int, string> Subaddresses { get; init; }

    /// <summary>The mail stores that the file names in <c>home</c>, each with the place where it first appears.</summary>
    public IReadOnlyList<(string Home, FileError Place)> Homes { get; init; } = [];

    /// <summary>
    /// Returns the user who logs in with this name. The name may also be one of the user's own aliases. The name must not have a subaddress such as
    /// <c>+shop</c>.
    /// </summary>
    public UserRecord? FindLogin(string name)
    {
        Span<byte> octets = stackalloc byte[AddressOctets.Most];
        var length = AddressOctets.Write(name, DefaultDomain, octets, out _);
        return length > 0 && MeaningOf(octets[..length]) is { Kind: AddressKind.Login, Index: var user } ? new UserRecord(this, user) : null;
    }

    /// <summary>True if the file has exactly this name, alias or catch-all address.</summary>
    public bool Defines(AddressName address) => MeaningOf(Encoding.UTF8.GetBytes(address.ToString())).Kind != AddressKind.Nobody;

    /// <summary>Returns the users and foreign addresses that get the mail for an address.</summary>
    public LookupResult LookUp(string address) => LookUp(address, depth: 1);

    private LookupResult LookUp(string address, int depth)
    {
        Span<byte> octets = stackalloc byte[AddressOctets.Most];
        var length = AddressOctets.Write(address, DefaultDomain, octets, out var at);
        if (length == 0)
        {
            // The address is not valid. Without an @ it has no domain, so the answer is "no such user" instead of "not our domain".
            return new LookupResult(
                address.Contains('@', StringComparison.Ordinal) ? LookupOutcome.NotOurDomain : LookupOutcome.NoSuchUser, [], "not an address");
        }

        if (!domains.Contains(octets[(at + 1)..length]))
        {
            return new LookupResult(LookupOutcome.NotOurDomain, [], $"the file does not have the domain {Encoding.UTF8.GetString(octets[(at + 1)..length])}");
        }

        foreach (var form in AddressRule.Forms(Encoding.UTF8.GetString(octets[..length]), delimiters))
        {
            var candidate = octets[..Encoding.UTF8.GetBytes(form.Address, octets)];
            if (MeaningOf(candidate) is { Kind: not AddressKind.Nobody } meaning)
            {
                return Tell(meaning, candidate, form.Subaddress, address, depth).FoundBy(form);
            }
        }

        return new LookupResult(LookupOutcome.NoSuchUser, [], "not in the file");
    }

    /// <summary>
    /// Returns a decoy hash for an unknown user. The password is compared with this hash, so that the refusal takes as long as for a real user. The decoy is a
    /// real user's hash, because the time of a comparison depends on the scheme. The same name always gets the same decoy.
    /// </summary>
    public PasswordHash Decoy(string name)
    {
        if (users.Length == 0)
        {
            return DefaultDecoy.Value;
        }

        var digest = HMACSHA256.HashData(_decoyKey, Encoding.UTF8.GetBytes(name.ToLowerInvariant()));
        return PasswordsOf((int)(BitConverter.ToUInt32(digest) % (uint)users.Length))[0].Hash;
    }

    public DirectoryUser UserOf(int index)
    {
        var user = users[index];
        var name = Encoding.UTF8.GetString(names[user.Name]);
        return new DirectoryUser(
            user.IsInLetters && name.LastIndexOf('@') is var at ? name[..(at + 1)] + DomainForms.ToLetters(name[(at + 1)..]) : name,
            user.Home < 0 ? null : Encoding.UTF8.GetString(texts[user.Home]),
            user.Attributes < 0 ? FrozenDictionary<string, string>.Empty : AttributeOctets.Read(texts[user.Attributes]));
    }

    public StoredPassword[] PasswordsOf(int index) =>
        Volatile.Read(ref _opened[index]) ?? Interlocked.CompareExchange(ref _opened[index], passwords.Open(users[index].Passwords), null) ?? _opened[index]!;

    public bool IsDisabled(int index) => users[index].IsDisabled;

    public bool MayActAs(int index, int other)
    {
        if (users[index].MayActAs < 0)
        {
            return false;
        }

        for (var left = mayActAs[users[index].MayActAs]; !left.IsEmpty; left = left[sizeof(int)..])
        {
            if (BinaryPrimitives.ReadInt32LittleEndian(left) is var name && (name == Everybody || name == users[other].Name))
            {
                return true;
            }
        }

        return false;
    }

    private AddressMeaning MeaningOf(ReadOnlySpan<byte> name) => names.Find(name) is >= 0 and var number ? meanings[number] : default;

    private LookupResult Tell(AddressMeaning meaning, ReadOnlySpan<byte> address, string subaddress, string asked, int depth)
    {
        if (meaning.Kind != AddressKind.Several)
        {
            var user = AddressRule.PassOn(UserOf(meaning.Index), subaddress, delimiters);
            var isName = names[users[meaning.Index].Name].SequenceEqual(address);
            return new LookupResult(
                LookupOutcome.Found, [user], isName ? "user" : meaning.Kind == AddressKind.Login ? $"alias of {user.Name}" : "alias of 1 user(s)");
        }

        ReadOnlySpan<int> members = several.AsSpan(meaning.Index + 1, several[meaning.Index]);
        var found = new List<DirectoryUser>(members.Length);
        var elsewhere = new List<string>();
        for (var index = 0; index < members.Length; index++)
        {
            var member = members[index];
            if (member >= 0)
            {
                var own = Subaddresses.GetValueOrDefault(meaning.Index + 1 + index, "");
                found.Add(AddressRule.PassOn(UserOf(member), own + subaddress, delimiters));
            }
            else if (Encoding.UTF8.GetString(names[~member]) is var text && text[0] != '@')
            {
                elsewhere.Add(text);
            }
            else if (depth < GroupResolver.MaxDepth)
            {
                // The alias's target is a whole domain, so the local part stays the same: mail for bob@example.org goes to bob@example.net.
                var there = asked[..asked.LastIndexOf('@')] + text;
                var result = LookUp(there, depth + 1);
                found.AddRange(result.Users);
                elsewhere.AddRange(
                    result.Outcome != LookupOutcome.NotOurDomain ? result.Elsewhere : AddressName.Elsewhere(there) is { } outside ? [outside] : []);
            }
        }

        if (found.Count + elsewhere.Count == 0)
        {
            return new LookupResult(LookupOutcome.NoSuchUser, [], "not in the file");
        }

        var others = elsewhere.Count == 0 ? "" : $" and {elsewhere.Count} address(es) in other domains";
        return new LookupResult(LookupOutcome.Found, found, $"alias of {found.Count} user(s){others}") { Elsewhere = elsewhere };
    }
}

/// <summary>A user's data. To save memory, texts are kept in shared tables, and the record has only their indexes.</summary>
/// <param name="Home">The index of the store's id in the table of texts, or -1 if the file names no store.</param>
/// <param name="Attributes">The user's attributes (see <see cref="AttributeOctets"/>), as the index of their text. -1 if the user has none.</param>
/// <param name="MayActAs">The position of the list of users on whose behalf this user may log in. -1 if there is no such list.</param>
/// <param name="IsInLetters">
/// True if the users' file writes the user's domain in Unicode (see <see cref="DomainForms"/>). The spelling matters, because the stores know each user by the
/// name in that file.
/// </param>
internal readonly record struct UserEntry(int Name, int Passwords, int Home, int Attributes, int MayActAs, bool IsDisabled, bool IsInLetters);
