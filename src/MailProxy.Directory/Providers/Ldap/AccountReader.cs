namespace MailProxy.Directory.Providers.Ldap;

internal sealed class AccountReader(LdapDirectoryOptions options)
{
    /// <summary>The attribute that says whether an entry is a person, a group or something else.</summary>
    public const string ObjectClass = "objectClass";

    /// <summary>The attribute with the mail addresses of an entry (RFC 4524 2.16).</summary>
    public const string Mail = "mail";

    /// <summary>Active Directory's attribute for the address to which a contact's mail is forwarded, such as <c>SMTP:someone@example.net</c>.</summary>
    public const string Target = "targetAddress";

    private const string PolicyLock = "pwdAccountLockedTime";

    // The attributes by which servers mark disabled accounts: nsAccountLock in 389 Directory Server and FreeIPA, and userAccountControl in Active Directory
    // (ACCOUNTDISABLE). OpenLDAP's ppolicy uses pwdAccountLockedTime, where 000001010000Z means "until an administrator unlocks it".
    private static readonly (string Attribute, List<string> Values)[] Locks =
        [("nsAccountLock", []), ("userAccountControl", ["&2"]), (PolicyLock, ["000001010000Z"])];

    // The attributes that change when the user's password changes. A failed login does not change these attributes. The attribute modifyTimestamp changes with
    // every change to the entry (RFC 4512 3.4.4).
    private static readonly string[] Changes = ["pwdChangedTime", "pwdLastSet", "krbLastPwdChange", "modifyTimestamp"];

    // The values that mean yes. RFC 4517 3.3.3 defines only TRUE, but people also type "yes" and "1".
    private static readonly string[] Yes = ["TRUE", "yes", "1"];

    private readonly string[] _passwords = options.Mode != LdapMode.Hash ? [] : options.Passwords.Count > 0 ? [.. options.Passwords] : ["userPassword"];

    public string[] OfLogins { get; } = Names(
        [.. Known(options), options.Expired, options.MayActAs, .. Locks.Select(one => one.Attribute)],
        options.Mode != LdapMode.Hash ? Changes : [.. options.Passwords.Count > 0 ? options.Passwords : ["userPassword"], options.AppPasswords]);

    public string[] OfAddresses { get; } = Names([.. Known(options), options.Member, Mail, Target]);

    /// <summary>Reads the account from an entry. Returns null if the entry has no valid user name.</summary>
    public LdapAccount? Read(LdapEntry entry)
    {
        // A server may return several names in any order (RFC 4511 4.5.2). The names are sorted, so that the user always gets the same name.
        var name = entry[options.Name].Select(value => LdapName.Spell(value, options.DefaultDomain)).Where(value => value is not null)
            .Order(StringComparer.Ordinal).FirstOrDefault();
        if (name is null)
        {
            return null;
        }

        var attributes = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var attribute in options.Attributes.Where(attribute => entry[attribute].Length > 0))
        {
            attributes[attribute.ToLowerInvariant()] = string.Join(',', entry[attribute]);
        }

        foreach (var (rule, attribute) in new[] { (AccessRules.Nets, options.AllowNets), (AccessRules.Protocols, options.Protocols) })
        {
            if (entry[attribute].Length > 0 && !(AccessRules.Is(attribute, rule) && attributes.ContainsKey(attribute.ToLowerInvariant())))
            {
                attributes[rule] = string.Join(',', entry[attribute]);
            }
        }

        if (entry[options.Quota] is [var quota, ..])
        {
            attributes["quota"] = quota;
        }

        var user = new DirectoryUser(
            name, entry[options.Home] is [{ Length: > 0 } home, ..] ? home : null, attributes.ToFrozenDictionary(StringComparer.Ordinal));
        return new LdapAccount(
            user, entry.Dn, Says(entry[options.Disabled], options.DisabledValues), Says(entry[options.Expired], options.ExpiredValues), entry[options.MayActAs],
            [.. _passwords.SelectMany(attribute => entry[attribute])],
            options.Mode == LdapMode.Hash ? entry[options.AppPasswords] : [])
        {
            IsLocked = Locks.Any(one => Says(entry[one.Attribute], one.Values)),
            IsPaused = entry[PolicyLock].Length > 0,
            Changed = options.Mode == LdapMode.Hash ? "" : string.Join(' ', Changes.SelectMany(attribute => entry[attribute])),
        };
    }

    private static IEnumerable<string> Known(LdapDirectoryOptions options) =>
        [options.Name, options.Home, options.Disabled, options.Quota, options.AllowNets, options.Protocols, .. options.Attributes, ObjectClass];

    private static string[] Names(params IEnumerable<string>[] names) =>
        [.. names.SelectMany(some => some).Where(name => name.Length > 0).Distinct(StringComparer.OrdinalIgnoreCase)];

    private static bool Says(string[] values, List<string> meant) =>
        values.Any(value => (meant.Count == 0 ? Yes : meant.AsEnumerable()).Any(
            one => one.Equals(value, StringComparison.OrdinalIgnoreCase) || HasBit(value, one)));

    // A value such as "&2" stands for all numbers in which the bit with the value 2 is set. In Active Directory's userAccountControl, 2 is ACCOUNTDISABLE.
    private static bool HasBit(string value, string meant) =>
        meant.StartsWith('&') && long.TryParse(meant.AsSpan(1), CultureInfo.InvariantCulture, out var bit) && bit != 0
        && long.TryParse(value, CultureInfo.InvariantCulture, out var number) && (number & bit) == bit;
}
