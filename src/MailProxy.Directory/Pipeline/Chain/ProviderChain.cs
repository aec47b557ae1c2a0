namespace MailProxy.Directory.Pipeline.Chain;

/// <summary>
/// Asks several providers in turn until one knows the user. If a provider answers "wrong password", no other provider is asked. The search also ends if a
/// provider cannot answer, because the user may exist in that provider.
/// </summary>
internal sealed class ProviderChain(IReadOnlyList<ChainLink> links) : IDirectoryProvider
{
    // The maximum number of group members that are looked up. The LDAP provider has the same limit by default.
    private const int MostMembers = 5000;

    /// <summary>
    /// Null if at least one provider works. One broken provider must not make the node unready, because the users of the other providers can still log in.
    /// </summary>
    public string? Unreadiness => links.All(link => link.Provider.Unreadiness is not null) ? Join(link => link.Provider.Unreadiness) : null;

    public string? Notice => Join(link => link.Provider.Unreadiness is null ? link.Provider.Notice : Unreadiness is null ? link.Provider.Unreadiness : null);

    public CredentialKinds Takes { get; } = links.Aggregate(CredentialKinds.None, (all, link) => all | link.Provider.Takes);

    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        // All providers start in parallel, because connecting to a provider that is down is slow.
        await Task.WhenAll(links.Select(link => link.Provider.StartAsync(cancellationToken).AsTask()));
    }

    /// <summary>Unites the lists of all providers that have users of their own. If one of them gives no list, the chain has none.</summary>
    public async Task<UserListing> ListUsersAsync(CancellationToken cancellationToken)
    {
        var all = new HashSet<string>(StringComparer.Ordinal);
        foreach (var link in links.Where(link => link.Users is null))
        {
            var listing = await link.Provider.ListUsersAsync(cancellationToken);
            if (listing.Names is null)
            {
                return UserListing.Failed($"{link.Name}: {listing.Problem}");
            }

            all.UnionWith(listing.Names.Where(name => For(name, Taking(link.Provider.Takes)).Contains(link)));
        }

        return UserListing.Of(all);
    }

    public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        var result = new AuthenticationResult(AuthenticationOutcome.NoSuchUser, Detail: "no provider is configured for this domain");
        if (request.Trace is { } begin)
        {
            var asked = string.Join(", ", Asked(request).Select(question => question.Link.Name).Distinct());
            begin(asked.Length == 0
                ? $"the chain has no provider for {request.Kind.ToString().ToLowerInvariant()} for this domain" : $"the chain asks, in this order: {asked}");
        }

        foreach (var (link, name) in Asked(request))
        {
            var traced = request.Trace is { } trace ? request with { Trace = step => trace($"{link.Name}: {step}") } : request;
            if (name != request.AuthenticationId)
            {
                var isOwn = request.AuthorizationId == request.AuthenticationId;
                traced = traced with { AuthenticationId = name, AuthorizationId = isOwn ? name : request.AuthorizationId };
            }

            // Only the provider with the users knows their aliases, so AdmitAsync checks the names that come with a token.
            traced = link.Users is null ? traced : traced with { AuthenticationId = "", AuthorizationId = "" };
            var wasUntold = result.IsUntold;
            result = await link.Provider.AuthenticateAsync(traced, cancellationToken);
            result = wasUntold && result.Outcome == AuthenticationOutcome.NoSuchUser ? result with { IsUntold = true } : result;
            traced.Trace?.Invoke($"{result.Outcome}{(result.Detail.Length > 0 ? $" ({result.Detail})" : "")}");
            result = result with { Detail = $"{link.Name}: {result.Detail}", MayIgnoreDomain = result.MayIgnoreDomain && link.IsForAll };
            if (result is { Outcome: AuthenticationOutcome.Authenticated, User: { } user } && request.Kind == CredentialKinds.Tokens)
            {
                return await AdmitAsync(link, user, result, request, cancellationToken);
            }

            if (result.Outcome != AuthenticationOutcome.NoSuchUser)
            {
                break;
            }
        }

        return result;
    }

    /// <summary>Asks the providers in turn, as for a login. The search ends at the first provider that knows the user or cannot answer.</summary>
    public async ValueTask<ChallengeResult> ChallengeAsync(ChallengeRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        var result = new ChallengeResult(ChallengeOutcome.NoSuchUser, Detail: "no provider is configured for this domain");
        foreach (var (link, name) in Questions(request.UserName, Taking(CredentialKinds.Passwords)))
        {
            result = await link.Provider.ChallengeAsync(request with { UserName = name }, cancellationToken);
            result = result with { Detail = $"{link.Name}: {result.Detail}" };
            if (result.Outcome != ChallengeOutcome.NoSuchUser)
            {
                break;
            }
        }

        return result;
    }

    public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) => LookUpAsync(address, isFresh: false, cancellationToken);

    public ValueTask<LookupResult> LookUpAfreshAsync(string address, CancellationToken cancellationToken) =>
        LookUpAsync(address, isFresh: true, cancellationToken);

    public async Task<UserListing> ListDomainsAsync(CancellationToken cancellationToken)
    {
        var all = new HashSet<string>(StringComparer.Ordinal);
        foreach (var link in links.Where(link => link.Users is null))
        {
            var listing = link.ListedDomains is { } listed ? UserListing.Of(listed) : await link.Provider.ListDomainsAsync(cancellationToken);
            if (listing.Names is null)
            {
                return UserListing.Failed($"{link.Name}: {listing.Problem}");
            }

            all.UnionWith(listing.Names.Where(domain => link.IsForAll || link.Names(domain)));
        }

        return UserListing.Of(all);
    }

    public bool HasDomainOf(string name) => links.Any(link => link.Provider.HasDomainOf(name) || link.Names(name[(name.LastIndexOf('@') + 1)..]));

    public int Forget(string user) => links.Sum(link => link.Provider.Forget(user));

    public void ForgetWhere(Func<DirectoryUser, bool> isMeant)
    {
        foreach (var link in links)
        {
            link.Provider.ForgetWhere(isMeant);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var link in links)
        {
            await link.Provider.DisposeAsync();
        }
    }

    // Decides whether a user with a valid token may log in. The token's issuer must be configured for the user's domain. If the issuer's setting Users names
    // another provider, that provider must also accept the user.
    private async ValueTask<AuthenticationResult> AdmitAsync(
        ChainLink link, DirectoryUser user, AuthenticationResult result, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        if (!For(user.Name, Taking(CredentialKinds.Tokens)).Contains(link))
        {
            // An issuer is trusted only for its own domains.
            return new AuthenticationResult(AuthenticationOutcome.NotAuthorized, Detail: $"{link.Name}: it is not configured for the domain of {user.Name}");
        }

        if (link.TokenNames is not { } names)
        {
            return await FindObjectionAsync(user.Name, request, cancellationToken) ?? result;
        }

        var knowing = links.First(other => other.Name == link.Users && other.Provider.Takes.HasFlag(CredentialKinds.Passwords));
        var known = await VouchAsync(knowing, user.Name, request, cancellationToken);

        // The client's names never choose the account. They only must mean the token's user.
        foreach (var written in new[] { request.AuthenticationId, request.AuthorizationId }.Where(written => !names.IsSame(written, user.Name)))
        {
            var meant = known.User is null ? known : await VouchAsync(knowing, names.Canonical(written) ?? written, request, cancellationToken);
            if (meant.Outcome == AuthenticationOutcome.TemporarilyUnavailable)
            {
                return meant with { User = null, Detail = $"{result.Detail}; {knowing.Name}: {meant.Detail}" };
            }

            if (meant.User is null || meant.User.Name != known.User?.Name)
            {
                return new AuthenticationResult(
                    AuthenticationOutcome.NotAuthorized, Detail: $"{link.Name}: the token is {user.Name}'s, and the client asked for another user");
            }
        }

        return known with
        {
            User = known.User is { Home: null, Address: null } homeless ? homeless with { Home = user.Home } : known.User,
            Detail = $"{result.Detail}; {knowing.Name}: {known.Detail}",
            GoodUntil = result.GoodUntil,

            // A login is checked against the access rules of both User and Actor. If the token has rules of its own, they are passed on as Actor.
            Actor = user.Attributes.Count > 0 ? user : null,
        };
    }

    // An issuer without the setting Users has users of its own. But one whom another provider has disabled stays out.
    private async ValueTask<AuthenticationResult?> FindObjectionAsync(string name, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        foreach (var other in For(name, Taking(CredentialKinds.Passwords)))
        {
            var known = await VouchAsync(other, name, request, cancellationToken);
            if (known.Outcome is AuthenticationOutcome.Disabled or AuthenticationOutcome.TemporarilyUnavailable)
            {
                return known with { Detail = $"{other.Name}: {known.Detail}" };
            }

            if (known.Outcome != AuthenticationOutcome.NoSuchUser)
            {
                break;
            }
        }

        return null;
    }

    private static async ValueTask<AuthenticationResult> VouchAsync(
        ChainLink knowing, string name, AuthenticationRequest request, CancellationToken cancellationToken)
    {
        using var nothing = new Secret([]);
        var known = await knowing.Provider.AuthenticateAsync(
            request with
            {
                AuthenticationId = name,
                AuthorizationId = "",
                Secret = nothing,
                IsVouched = true,
                Trace = request.Trace is { } trace ? step => trace($"{knowing.Name}: {step}") : null,
            },
            cancellationToken);
        request.Trace?.Invoke($"{knowing.Name}: {known.Outcome}{(known.Detail.Length > 0 ? $" ({known.Detail})" : "")}");
        return known;
    }

    private async ValueTask<LookupResult> LookUpAsync(string address, bool isFresh, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(address);
        var result = await FindAsync(address, isFresh, cancellationToken);
        return result is { Outcome: LookupOutcome.Found, Elsewhere.Count: > 0 } ? await GatherAsync(address, result, isFresh, cancellationToken) : result;
    }

    private async ValueTask<LookupResult> FindAsync(string address, bool isFresh, CancellationToken cancellationToken)
    {
        var result = new LookupResult(LookupOutcome.NotOurDomain, [], "no provider is configured for this domain");
        foreach (var (link, name) in Questions(address, links.Where(link => link.Users is null)))
        {
            if (result.Outcome == LookupOutcome.Found && link.MissingDomains is { } setting)
            {
                return new LookupResult(LookupOutcome.TemporarilyUnavailable, [], $"{link.Name}: this may be one of its users; list their domains in {setting}");
            }

            var answer = await (isFresh ? link.Provider.LookUpAfreshAsync(name, cancellationToken) : link.Provider.LookUpAsync(name, cancellationToken));
            if (answer.Outcome == LookupOutcome.TemporarilyUnavailable || IsCloser(answer, result, name))
            {
                result = answer with { Detail = $"{link.Name}: {answer.Detail}", Link = links.TakeWhile(other => other != link).Count() };
                if (!MayBeOfLaterProvider(result))
                {
                    break;
                }
            }

            // If one provider answers "no such user" and another "not our domain", the result is "no such user", because it is more specific.
            if (result.Outcome == LookupOutcome.NotOurDomain)
            {
                result = answer with { Detail = $"{link.Name}: {answer.Detail}" };
            }
        }

        return result;
    }

    // A catch-all must not take the mail of a later provider's users, and jean not that of its jean-pierre. A plus sign always begins a detail.
    private static bool MayBeOfLaterProvider(LookupResult found) => found.Match switch
    {
        AddressMatch.CatchAll => true,
        AddressMatch.WithoutDetail => !found.Subaddress.StartsWith(AddressRule.UsualDelimiters, StringComparison.Ordinal),
        _ => false,
    };

    private static bool IsCloser(LookupResult answer, LookupResult earlier, string address)
    {
        if (answer.Outcome != LookupOutcome.Found || earlier.Outcome != LookupOutcome.Found)
        {
            return answer.Outcome == LookupOutcome.Found;
        }

        return earlier.Match == AddressMatch.CatchAll
            ? answer.Match != AddressMatch.CatchAll
            : answer is { Match: not AddressMatch.CatchAll, Users: [var user] } && answer.Subaddress.Length < earlier.Subaddress.Length
                && LoginName.IsSame(AddressRule.Join(user.Name, answer.Subaddress), address);
    }

    // A group can have members in the domains of other providers. This method looks up these members.
    private async ValueTask<LookupResult> GatherAsync(string address, LookupResult group, bool isFresh, CancellationToken cancellationToken)
    {
        var users = group.Users.ToDictionary(user => user.Name, StringComparer.Ordinal);
        var elsewhere = new List<string>();
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { address };
        var lacksMembers = group.LacksMembers;
        var onlyReceivers = group.OnlyReceivers.ToHashSet(StringComparer.Ordinal);
        var waiting = new Queue<(string Member, string Subaddress)>(group.Elsewhere.Where(seen.Add).Select(member => (member, group.Subaddress)));
        while (waiting.TryDequeue(out var first))
        {
            var (member, subaddress) = first;
            if (seen.Count > MostMembers)
            {
                return new LookupResult(LookupOutcome.TemporarilyUnavailable, [], $"{address} stands for more than {MostMembers} addresses of other domains");
            }

            var found = await FindAsync(member, isFresh, cancellationToken);
            switch (found.Outcome)
            {
                case LookupOutcome.TemporarilyUnavailable:
                    return found;
                case LookupOutcome.NotOurDomain:
                    elsewhere.Add(member);
                    break;
                default:
                    lacksMembers |= found.LacksMembers || found.Outcome == LookupOutcome.NoSuchUser;
                    onlyReceivers.UnionWith(
                        onlyReceivers.Contains(member) ? found.Users.Select(user => user.Name).Concat(found.Elsewhere) : found.OnlyReceivers);
                    foreach (var user in found.Users)
                    {
                        var spelt = user with { Subaddress = AddressRule.Respell(user.Subaddress, member) };
                        users.TryAdd(user.Name, AddressRule.PassOn(spelt, subaddress, AddressRule.UsualDelimiters));
                    }

                    foreach (var next in found.Elsewhere.Where(seen.Add))
                    {
                        waiting.Enqueue((next, AddressRule.Respell(found.Subaddress, member) + subaddress));
                    }

                    break;
            }
        }

        return users.Count + elsewhere.Count == 0
            ? new LookupResult(LookupOutcome.NoSuchUser, [], $"{group.Detail}; an alias without members")
            : group with { Users = [.. users.Values], Elsewhere = elsewhere, LacksMembers = lacksMembers, OnlyReceivers = [.. onlyReceivers] };
    }

    private IEnumerable<ChainLink> Taking(CredentialKinds kind) => links.Where(link => (link.Provider.Takes & kind) != 0);

    // Returns the providers to ask. A token may come with no user name, or with a name that has no domain. Then every provider that accepts tokens is asked.
    private IEnumerable<(ChainLink Link, string Name)> Asked(AuthenticationRequest request) =>
        request.Kind == CredentialKinds.Tokens && !request.AuthenticationId.Contains('@', StringComparison.Ordinal)
            ? Taking(CredentialKinds.Tokens).Select(link => (link, request.AuthenticationId))
            : Questions(request.AuthenticationId, Taking(request.Kind));

    // Returns whom to ask about which name. Before a provider completes a short name, those that come first for the whole
    // name judge it. Otherwise a user whom they disable would get in by leaving the domain out.
    private static IEnumerable<(ChainLink Link, string Name)> Questions(string name, IEnumerable<ChainLink> among)
    {
        foreach (var link in For(name, among))
        {
            if (!name.Contains('@', StringComparison.Ordinal) && link.Provider.DefaultDomain is { Length: > 0 } domain)
            {
                var whole = $"{name}@{domain}";
                foreach (var earlier in For(whole, among).TakeWhile(other => other != link))
                {
                    yield return (earlier, whole);
                }
            }

            yield return (link, name);
        }
    }

    private static IEnumerable<ChainLink> For(string name, IEnumerable<ChainLink> among)
    {
        var at = name.LastIndexOf('@');
        var domain = at < 0 ? "" : name[(at + 1)..];
        var all = among.ToList();
        var isNamed = domain.Length > 0 && all.Exists(link => link.Names(domain));
        return all.Where(link => isNamed ? link.Names(domain) : link.IsForAll);
    }

    private string? Join(Func<ChainLink, string?> text)
    {
        var said = links.Select(link => (link.Name, Text: text(link))).Where(one => one.Text is not null).Select(one => $"{one.Name}: {one.Text}").ToList();
        return said.Count == 0 ? null : string.Join("; ", said);
    }
}
