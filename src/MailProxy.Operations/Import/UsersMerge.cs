using MailProxy.Directory.Editing;
using MailProxy.Directory.Pipeline.Access;

namespace MailProxy.Operations.Import;

/// <summary>Adds imported users to a users' file. Users who are already in the file are changed only if <paramref name="replaces"/> is true.</summary>
/// <param name="replaces">
/// True if a user who is already in the file gets the imported password, store and limits. The user's other values stay, and a closed account stays closed.
/// </param>
public sealed class UsersMerge(UsersDocument document, bool replaces)
{
    private readonly List<string> _added = [];
    private readonly List<string> _changed = [];
    private readonly List<string> _kept = [];
    private readonly List<string> _unknown = [];
    private readonly List<string> _domains = [];
    private readonly List<string> _closed = [];
    private readonly List<string> _limited = [];
    private readonly List<string> _stillOpen = [];
    private readonly List<string> _stillClosed = [];

    /// <param name="users">The users to add, each with a password, either hashed or in clear.</param>
    /// <param name="hash">
    /// Hashes a clear-text password. The function is called only for users who are added or changed, and on several threads at once.
    /// </param>
    public MergeReport Add(IReadOnlyList<ImportedUser> users, Func<string, string> hash)
    {
        var kept = users.Where(user => !replaces && document.Has(user.Name)).ToList();
        _kept.AddRange(kept.Select(user => user.Name));
        _stillOpen.AddRange(kept
            .Where(user => !document.IsClosed(user.Name) && (user.IsClosed || LimitsOf(user).Any(one => one.Value != document.LimitOf(user.Name, one.Key))))
            .Select(user => user.Name));

        // It takes a fifth of a second to hash one password, so several are hashed in parallel.
        var ready = users.Where(user => replaces || !document.Has(user.Name)).AsParallel().AsOrdered()
            .Select(user => (User: user, Password: user.Password ?? hash(user.ClearPassword!))).ToList();
        foreach (var (user, password) in ready)
        {
            (user.IsClosed ? _closed : user.Attributes.Count > 0 ? _limited : null)?.Add(user.Name);
            if (document.Has(user.Name))
            {
                Replace(user, password);
                continue;
            }

            var domain = user.Name[(user.Name.LastIndexOf('@') + 1)..];
            if (!document.HasDomain(domain))
            {
                document.AddDomain(domain);
                _domains.Add(domain);
            }

            document.Add(new NewUser(user.Name, password)
            {
                Home = user.Home,
                IsDisabled = user.IsDisabled,
                IsExpired = user.IsExpired,
                Aliases = user.Aliases,
                Attributes = user.Attributes,
            });
            _added.Add(user.Name);
        }

        return Report();
    }

    /// <summary>Sets the stores of users who are already in the file. A store that is already set is replaced only if <c>replaces</c> is true.</summary>
    public MergeReport SetHomes(IReadOnlyList<ImportedUser> users)
    {
        foreach (var user in users)
        {
            if (!document.Has(user.Name))
            {
                _unknown.Add(user.Name);
            }
            else if (document.HomeOf(user.Name) == user.Home || (!replaces && document.HomeOf(user.Name) is not null))
            {
                _kept.Add(user.Name);
            }
            else
            {
                SetHome(user);
                _changed.Add(user.Name);
            }
        }

        return Report();
    }

    // The imported file may be older than the users' file, so it does not open what is closed there.
    private void Replace(ImportedUser user, string password)
    {
        document.ReplacePassword(user.Name, password);
        SetHome(user);
        if (user.IsDisabled || (document.IsLocked(user.Name) && !user.IsClosed))
        {
            document.Disable(user.Name);
        }

        if (user.IsExpired)
        {
            document.Expire(user.Name);
        }

        document.SetLimits(user.Name, LimitsOf(user));
        _changed.Add(user.Name);
        if (!user.IsClosed && document.IsClosed(user.Name))
        {
            _stillClosed.Add(user.Name);
        }
    }

    // Returns the limits that a user who is already in the file would get.
    private Dictionary<string, string> LimitsOf(ImportedUser user) => user.Attributes.ToDictionary(
        limit => limit.Key,
        limit => limit.Key == AccessRules.Protocols && document.LimitOf(user.Name, limit.Key) is { } present
            ? AccessRules.ListOf(AccessRules.ProtocolsIn(present).Intersect(AccessRules.ProtocolsIn(limit.Value))) : limit.Value);

    private void SetHome(ImportedUser user)
    {
        if (user.Home is { } home && document.HomeOf(user.Name) != home)
        {
            document.SetHome(user.Name, home);
        }
    }

    private MergeReport Report() => new(_added, _changed, _kept, _unknown, _domains)
    {
        Closed = _closed,
        Limited = _limited,
        StillOpen = _stillOpen,
        StillClosed = _stillClosed,
    };
}

/// <param name="Unknown">The users who could not be added, because neither the users' file nor the import has a password for them.</param>
public sealed record MergeReport(
    IReadOnlyList<string> Added, IReadOnlyList<string> Changed, IReadOnlyList<string> Kept, IReadOnlyList<string> Unknown, IReadOnlyList<string> Domains)
{
    /// <summary>The added or changed users who cannot log in.</summary>
    public IReadOnlyList<string> Closed { get; init; } = [];

    /// <summary>The added or changed users who can log in only by some protocols or from some networks.</summary>
    public IReadOnlyList<string> Limited { get; init; } = [];

    /// <summary>The unchanged users whom the imported file closes or limits.</summary>
    public IReadOnlyList<string> StillOpen { get; init; } = [];

    /// <summary>The changed users who are open in the imported file, but closed in the users' file.</summary>
    public IReadOnlyList<string> StillClosed { get; init; } = [];

    public bool IsEmpty => Added.Count + Changed.Count + Domains.Count == 0;
}
