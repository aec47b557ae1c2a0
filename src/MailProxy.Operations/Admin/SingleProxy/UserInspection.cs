using MailProxy.Proxy.Failures;
using MailProxy.Routing.Rules;
using MailProxy.Transport.Serving;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>Collects everything that a node knows about a user's logins, for the command <c>mailproxy user why</c>.</summary>
internal sealed class UserInspection(string node, ProxyNode proxy, IDirectoryProvider directory)
{
    private const int MostRefused = 50;

    // The state that is reported if the account cannot be inspected. Some directories tell about an account only when they get the user's password or token.
    private const string Untold = "untold";

    // Clients may spell a user's name in several ways. At most this many spellings are looked up, because each costs a request to the directory.
    private const int MostSpellings = 8;

    // The directory has 2 seconds to answer. The command waits only 5 seconds for a node, and a test connection to the store may take half of this time.
    private static readonly TimeSpan DirectoryLimit = TimeSpan.FromSeconds(2);

    /// <param name="typed">The user's name as typed for a login.</param>
    /// <param name="protocol">The protocol. Null means the protocol of the user's last refused login, or IMAP if there was none.</param>
    /// <param name="client">The user's IP address; null if it is not known.</param>
    public async Task<AdminUser> LookAsync(string typed, string? protocol, IPAddress? client, CancellationToken cancellationToken)
    {
        var name = typed.Trim();
        var (account, user) = await AskDirectoryAsync(name, protocol ?? "imap", cancellationToken);
        if (user is null && proxy.LoginOf(name) is var master && master != name)
        {
            // No user has this name, but it may be a master user's login, such as alice@example.org*admin. Such a login uses the master user's password, so the
            // master user (admin) is inspected.
            name = master;
            (account, user) = await AskDirectoryAsync(name, protocol ?? "imap", cancellationToken);
        }

        var canonical = user?.Name ?? name.ToLowerInvariant();
        var isMeant = await SpellingsAsync([name, canonical], user, cancellationToken);
        bool IsTheirs(RefusedLogin login) => login.Name.Length > 0 && (login.User == canonical || isMeant(login.Name) || isMeant(proxy.LoginOf(login.Name)));

        // If TLS fails, the client never sends a name. So such a failure counts as this user's if it came from an IP address from which the user has connected.
        var sessions = proxy.Sessions.Page(canonical, null, MostRefused);
        HashSet<ClientNetwork?> places =
        [
            .. proxy.RefusedLogins.Of(IsTheirs, MostRefused).Select(login => ClientNetwork.Of(login.Client)),
            .. sessions.Sessions.Select(session => IPEndPoint.TryParse(session.Client ?? "", out var from) ? ClientNetwork.Of(from) : null),
            client is null ? null : ClientNetwork.Of(new IPEndPoint(client, 0)),
        ];
        places.Remove(null);
        var refused = proxy.RefusedLogins.Of(login => login.Name.Length > 0 ? IsTheirs(login) : places.Contains(ClientNetwork.Of(login.Client)), MostRefused);
        var by = ProtocolOf(protocol ?? (refused.Count > 0 ? refused[0].Protocol : "imap"));
        var route = user is null ? null : proxy.RouteOf(user, by);
        if (account.State == Untold && user?.IsOfStore != true && route?.Rules.Any(rule => rule is { Rule: RouteReason.Pin, Decides: true }) == false)
        {
            // The user's store is not known: the directory may name another store when the user logs in.
            route = null;
        }

        var store = route is null ? [] : await proxy.LookAtStoreAsync(user!, by, cancellationToken);
        return new AdminUser(
            node,
            canonical,
            account,
            [.. directory.HeldBack(isMeant).Select(Describe)],
            route is null ? null : JsonSerializer.SerializeToElement(route, OperationJson.Routes),
            [.. store.Select(Describe)],
            sessions.Total,
            [.. refused.Select(Describe)])
        {
            Open = [.. sessions.Sessions.Where(session => session.Store is not null)
                .Select(session => new AdminLogin(DateTimeOffset.UtcNow - session.Age, session.Protocol, session.Client))],
        };
    }

    /// <summary>Returns the user's name in the directory. If the directory has no such user, returns the typed name in lower case.</summary>
    public async Task<string> NameAsync(string typed, CancellationToken cancellationToken)
    {
        var name = typed.Trim();
        return (await AskDirectoryAsync(name, "imap", cancellationToken)).User?.Name
            ?? (proxy.LoginOf(name) is var master && master != name ? await NameAsync(master, cancellationToken) : name.ToLowerInvariant());
    }

    private static AdminRefused Describe(RefusedLogin login) => new(
        login.First, login.Last, login.Count, login.Protocol, login.Client?.ToString(), login.Name, login.Reason, login.Detail, login.Program, login.Session)
    {
        LoggedIn = login.LoggedIn,
        Code = login.Cause switch
        {
            FailureCause.NotAllowed => AdminCodes.NotAllowed,
            FailureCause.UnknownUser => AdminCodes.UnknownUser,
            FailureCause.Disabled => AdminCodes.Disabled,
            FailureCause.RefusedByStore => AdminCodes.RefusedByStore,
            FailureCause.StoreCertificate => AdminCodes.StoreCertificate,
            _ => AdminCodes.Other,
        },
    };

    private static AdminHeldBack Describe(HeldBack held) => new(
        held.User, held.Client, held.Since, held.Last, Math.Round(held.Wait.TotalSeconds, 1), held.Reason)
    {
        Code = held.IsOfAddress ? AdminCodes.AddressBlocked : AdminCodes.Other,
    };

    private static AdminStoreAddress Describe(StoreAddressLook look) => new(look.Address, look.Problem?.Text, look.DownSince, look.IsOut)
    {
        Code = look.Problem switch
        {
            null => null,
            { IsOfCertificate: true } => AdminCodes.StoreCertificate,
            _ => AdminCodes.Other,
        },
    };

    private static MailProtocol ProtocolOf(string name) =>
        name.StartsWith("pop3", StringComparison.Ordinal) ? MailProtocol.Pop3
        : name.StartsWith("submission", StringComparison.Ordinal) ? MailProtocol.Submission
        : name.StartsWith("sieve", StringComparison.Ordinal) ? MailProtocol.Sieve
        : MailProtocol.Imap;

    private async Task<(AdminAccount Account, DirectoryUser? User)> AskDirectoryAsync(string name, string protocol, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(DirectoryLimit);
        try
        {
            return await JudgeAsync(name, protocol, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (new AdminAccount("unavailable", $"no answer within {DirectoryLimit.TotalSeconds:0} s", []), null);
        }
    }

    // Users may log in without their domain, or with another domain. So the name in a refused login may differ from the user's name just in the domain. The
    // directory is asked whether such a name belongs to the user.
    private async Task<Func<string, bool>> SpellingsAsync(List<string> names, DirectoryUser? user, CancellationToken cancellationToken)
    {
        if (user is not null)
        {
            var local = LocalOf(user.Name);
            bool IsOther(string other) =>
                LocalOf(other).Equals(local, StringComparison.OrdinalIgnoreCase) && !names.Exists(name => LoginName.IsSame(name, other));
            var others =
                proxy.RefusedLogins.Of(login => IsOther(proxy.LoginOf(login.Name)), int.MaxValue).Select(login => proxy.LoginOf(login.Name))
                    .Concat(directory.HeldBack(IsOther).Select(held => held.User));
            foreach (var other in others.Select(other => other.Trim()).Distinct(StringComparer.OrdinalIgnoreCase).Take(MostSpellings).ToList())
            {
                if ((await AskDirectoryAsync(other, "imap", cancellationToken)).User?.Name == user.Name)
                {
                    names.Add(other);
                }
            }
        }

        return other => names.Exists(name => LoginName.IsSame(name, other));
    }

    private static string LocalOf(string name)
    {
        var at = name.LastIndexOf('@');
        return (at < 0 ? name : name[..at]).Trim();
    }

    private async Task<(AdminAccount Account, DirectoryUser? User)> JudgeAsync(string name, string protocol, CancellationToken cancellationToken)
    {
        if ((directory.Takes & CredentialKinds.Passwords) == 0)
        {
            return (new AdminAccount(Untold, "", []), new DirectoryUser(name.ToLowerInvariant(), null, new Dictionary<string, string>()));
        }

        var result = await directory.InspectAsync(name, protocol, cancellationToken);
        return result.Outcome switch
        {
            AuthenticationOutcome.Authenticated when result.IsUntold => (new AdminAccount(Untold, "", []), result.User),
            AuthenticationOutcome.Authenticated => (new AdminAccount("active", "", []), result.User),
            AuthenticationOutcome.Disabled => (new AdminAccount("disabled", result.Detail, []), result.User),
            AuthenticationOutcome.Expired => (new AdminAccount("expired", result.Detail, []), result.User),
            AuthenticationOutcome.NotAuthorized when result.User is not null => (new AdminAccount("restricted", result.Detail, []), result.User),
            AuthenticationOutcome.TemporarilyUnavailable => (new AdminAccount("unavailable", result.Detail, []), result.User),
            _ => (await AddressAsync(name, cancellationToken), null),
        };
    }

    // No user has this name, but it may be an alias.
    private async Task<AdminAccount> AddressAsync(string name, CancellationToken cancellationToken)
    {
        var found = await directory.LookUpAsync(name, cancellationToken);
        return found.Outcome switch
        {
            LookupOutcome.Found => new AdminAccount("alias", found.Detail, [.. found.Users.Select(user => user.Name), .. found.Elsewhere]),
            LookupOutcome.NotOurDomain when name.Contains('@', StringComparison.Ordinal) => new AdminAccount("not_ours", found.Detail, []),
            LookupOutcome.TemporarilyUnavailable => new AdminAccount("unavailable", found.Detail, []),
            _ => new AdminAccount("unknown", found.Detail, []),
        };
    }
}
