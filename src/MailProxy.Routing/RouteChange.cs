using System.Collections;

namespace MailProxy.Routing;

/// <summary>Names the users whose route may have changed. Only the sessions of these users have to check their route.</summary>
/// <param name="Users">
/// The canonical names of the users whose store may have changed, or who were put on hold or released from hold. Null if they are not listed by name.
/// </param>
public sealed record RouteChange(IReadOnlyCollection<string>? Users)
{
    /// <summary>Any user's store may have changed, because the slot table has changed, or routes were loaded for the first time.</summary>
    public static readonly RouteChange Anybody = new((IReadOnlyCollection<string>?)null);

    /// <summary>No user has moved to another store: only the list of stores or their states have changed.</summary>
    public static readonly RouteChange Nobody = new([]);

    /// <summary>The store within which users have moved to another server. Null for every other kind of change.</summary>
    public string? Store { get; private init; }

    /// <summary>The domains whose keys have changed, in both forms. Null for every other kind of change.</summary>
    internal HashSet<string>? Domains { get; private init; }

    /// <summary>The places (groups of users) that have moved to another server of the store.</summary>
    private BitArray? Places { get; init; }

    /// <summary>
    /// Creates the change for places (groups of users) that have moved to another server of the store, or are about to. The change may also affect users who
    /// are pinned to a server.
    /// </summary>
    internal static RouteChange OfPlaces(string store, BitArray places) => new((IReadOnlyCollection<string>?)null) { Store = store, Places = places };

    internal static RouteChange OfDomains(IEnumerable<string> domains) =>
        new((IReadOnlyCollection<string>?)null) { Domains = [.. domains, .. domains.Select(DomainForm.Other).OfType<string>()] };

    /// <summary>
    /// Tells whether a session at <see cref="Store"/> must check its route. This is true if the session's user may have moved to another server.
    /// </summary>
    /// <param name="place">The place (group of users) to which the session's user belongs, or -1 if it is not known.</param>
    public bool ConcernsPlace(int place) => Places is null || place < 0 || place >= Places.Count || Places[place];

    /// <summary>True if the user's route may have changed.</summary>
    public bool Concerns(string user) =>
        Users?.Contains(user) ?? Domains?.GetAlternateLookup<ReadOnlySpan<char>>().Contains(user.AsSpan(user.LastIndexOf('@') + 1)) ?? true;
}
