using MailProxy.Directory.Editing;

namespace MailProxy.Directory.Import;

/// <summary>Adds imported users to a users' file. Users who are already in the file are changed only if <paramref name="replaces"/> is true.</summary>
/// <param name="replaces">True if a user who is already in the file gets the imported password and store. The user's other values stay.</param>
public sealed class UsersMerge(UsersDocument document, bool replaces)
{
    private readonly List<string> _added = [];
    private readonly List<string> _changed = [];
    private readonly List<string> _kept = [];
    private readonly List<string> _unknown = [];
    private readonly List<string> _domains = [];

    /// <param name="users">The users to add, each with a password, either hashed or in clear.</param>
    /// <param name="hash">
    /// Hashes a clear-text password. The function is called only for users who are added or changed, and on several threads at once.
    /// </param>
    public MergeReport Add(IReadOnlyList<ImportedUser> users, Func<string, string> hash)
    {
        _kept.AddRange(users.Where(user => !replaces && document.Has(user.Name)).Select(user => user.Name));

        // It takes a fifth of a second to hash one password, so several are hashed in parallel.
        var ready = users.Where(user => replaces || !document.Has(user.Name)).AsParallel().AsOrdered()
            .Select(user => (User: user, Password: user.Password ?? hash(user.ClearPassword!))).ToList();
        foreach (var (user, password) in ready)
        {
            if (document.Has(user.Name))
            {
                document.SetPassword(user.Name, password);
                SetHome(user);
                _changed.Add(user.Name);
                continue;
            }

            var domain = user.Name[(user.Name.LastIndexOf('@') + 1)..];
            if (!document.HasDomain(domain))
            {
                document.AddDomain(domain);
                _domains.Add(domain);
            }

            document.Add(
                new NewUser(user.Name, password) { Home = user.Home, IsDisabled = user.IsDisabled, Aliases = user.Aliases, Attributes = user.Attributes });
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

    private void SetHome(ImportedUser user)
    {
        if (user.Home is { } home && document.HomeOf(user.Name) != home)
        {
            document.SetHome(user.Name, home);
        }
    }

    private MergeReport Report() => new(_added, _changed, _kept, _unknown, _domains);
}

/// <param name="Unknown">The users who could not be added, because neither the users' file nor the import has a password for them.</param>
public sealed record MergeReport(
    IReadOnlyList<string> Added, IReadOnlyList<string> Changed, IReadOnlyList<string> Kept, IReadOnlyList<string> Unknown, IReadOnlyList<string> Domains)
{
    public bool IsEmpty => Added.Count + Changed.Count + Domains.Count == 0;
}
