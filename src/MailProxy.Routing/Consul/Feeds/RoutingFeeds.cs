namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// Creates the feeds. Each feed watches one kind of data in Consul. The kinds are: pins (stores of single users), domains, slots (stores of groups of users),
/// the stores' states, and the list of stores.
/// </summary>
internal static class RoutingFeeds
{
    private static readonly KvMap<Pin> Pins = new(
        "pins", "users", Plain, UserProblem, PinParser.TryParse, PinParser.WriteText, KeepsLastGood: false, ViewParts.Pins,
        (view, pins) => view with
        {
            Pins = DomainForm.WithOtherNames(pins.Values, pins.Unreadable, pin => pin.Move is not null),
            UnreadablePins = DomainForm.WithOtherNames(pins.Unreadable, pins.Unreadable)
        },
        users => new RouteChange(users.Concat(users.Select(DomainForm.OtherName).OfType<string>()).ToHashSet(StringComparer.Ordinal)));

    private static readonly KvMap<string> Domains = new(
        "domains", "domains", Plain, DomainProblem, TryParseStoreId, store => store, KeepsLastGood: true, ViewParts.Domains,
        (view, domains) => view with
        {
            Domains = DomainForm.WithOtherNames(domains.Values, domains.Unreadable),
            UnreadableDomains = DomainForm.WithOtherNames(domains.Unreadable, domains.Unreadable)
        }, RouteChange.OfDomains);

    private static readonly KvMap<StoreState> OperatorStates = new(
        "stores", "stores", ConsulKey.Trimmed, StoreId.Problem, OperatorStateParser.TryParse, OperatorStateParser.Write, KeepsLastGood: true, ViewParts.OperatorStates,
        (view, states) => view with { OperatorStates = states.Values, UnreadableStates = states.Unreadable }, _ => RouteChange.Nobody);

    // Any value is a lock. A proxy does not wait for the locks when it starts: they end the sessions that have begun meanwhile.
    private static readonly KvMap<string> Locks = new(
        "locks", "locks", Plain, UserProblem, TryReadNote, note => note, KeepsLastGood: true, ViewParts.None,
        (view, locks) => view with { Locks = DomainForm.WithOtherNames(locks.Values, locks.Unreadable) }, _ => RouteChange.Nobody)
    { IsUrgent = true };

    /// <summary>Creates the feed of the locked users, which only a proxy needs.</summary>
    public static IFeed CreateLocks(FeedContext context) => new KvMapFeed<string>(Locks, context);

    public static IReadOnlyList<IFeed> Create(string storeService, FeedContext context) =>
    [
        new KvMapFeed<Pin>(Pins, context),
        new KvMapFeed<string>(Domains, context),
        new KvMapFeed<StoreState>(OperatorStates, context),
        new SlotFeed(context),
        new CatalogFeed(storeService, context),
    ];

    // Users and domains are compared in lower case.
    private static string Plain(string name) => ConsulKey.Trimmed(name).ToLowerInvariant();

    private static string? UserProblem(string user) => user switch
    {
        { Length: > ConsulKey.MaxNameLength } => $"a user name is not longer than {ConsulKey.MaxNameLength} characters",
        _ when user.Any(char.IsControl) => "a user name holds no control characters",
        _ => null,
    };

    private static string? DomainProblem(string domain) => domain.Contains('/') || domain.Any(char.IsControl) ? "this is not a domain" : null;

    private static bool TryReadNote(ReadOnlySpan<byte> value, [MaybeNullWhen(false)] out string note, [NotNullWhen(false)] out string? problem)
    {
        (note, problem) = (PrintableText.Of(Encoding.UTF8.GetString(value)), null);
        return true;
    }

    private static bool TryParseStoreId(
        ReadOnlySpan<byte> value, [MaybeNullWhen(false)] out string store, [NotNullWhen(false)] out string? problem)
    {
        if (!OperatorText.TryReadWord(value, out var text, out problem) || (problem = StoreId.Problem(text)) is not null)
        {
            store = null;
            return false;
        }

        store = text;
        return true;
    }
}
