namespace MailProxy.Directory.Providers.Sql;

/// <summary>Collects the users and addresses that get the mail for one address.</summary>
internal sealed class SqlExpansion(AddressName asked)
{
    /// <summary>The address that the sender has written, or what alias domains have made of it.</summary>
    public AddressName Asked { get; set; } = asked;

    /// <inheritdoc cref="LookupResult.Senders"/>
    public IReadOnlyList<string>? Senders { get; set; }

    /// <summary>The keys of those <see cref="Users"/> who may send from the address.</summary>
    public HashSet<string> Owners { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, DirectoryUser> Users { get; } = new(StringComparer.Ordinal);

    public HashSet<string> Elsewhere { get; } = new(StringComparer.Ordinal);

    /// <summary>The alias members that are in a local domain, but do not exist.</summary>
    public HashSet<string> Left { get; } = new(StringComparer.Ordinal);

    /// <summary>The names that were already looked up. Each name is looked up only once, because aliases can form cycles.</summary>
    public HashSet<string> Seen { get; } = new(StringComparer.Ordinal);

    /// <summary>The domains that were already looked up. The value is true if the domain is local.</summary>
    public Dictionary<string, bool> Domains { get; } = new(StringComparer.Ordinal);

    public int Count => Users.Count + Elsewhere.Count + Left.Count;
}
