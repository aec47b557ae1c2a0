namespace MailProxy.Moves.Room;

/// <summary>How full a store is. A figure that the store does not tell is null.</summary>
/// <param name="Octets">At a Dovecot, this includes the old copies of users who have moved away.</param>
/// <param name="FreeOctets">At a Dovecot: its registered capacity, less <paramref name="Octets"/>.</param>
public sealed record StoreRoom(long? Users, long? Octets, long? FreeOctets, DateTimeOffset Measured)
{
    /// <summary>The size of the old copies: the mail of users who live elsewhere.</summary>
    public long? OldOctets { get; init; }

    /// <summary>The mail of the users who live there. Null for a reference store, and if the sizes are not known.</summary>
    public MailCount? Mail { get; init; }

    /// <summary>Asks a reference store.</summary>
    internal static async Task<StoreRoom> AskAsync(StoreApiClients clients, StoreNode store, TimeProvider time, CancellationToken stop)
    {
        var totals = await clients.AskAsync(store, client => client.TotalsAsync(stop));
        return new(totals.Users, totals.Octets, totals.FreeOctets, time.GetUtcNow()) { OldOctets = totals.OldOctets };
    }

    /// <summary>At a Dovecot, this opens the mailbox of every user.</summary>
    internal static async Task<StoreRoom> MeasureAsync(MoveContext context, StoreNode store, CancellationToken stop)
    {
        if (StoreKinds.Of(store) == StoreKind.Reference)
        {
            return await AskAsync(context.Clients, store, context.Time, stop);
        }

        var residents = await new Bulk.ResidentList(context, null).ReadAsync(store.Id, withSizes: false, stop);
        var names = await context.Foreign.ListUsersAsync(context, store, stop) ?? [.. residents.Select(resident => resident.User)];
        var sizes = await context.Foreign.WeighAsync(context, store, names, stop);
        var octets = sizes?.Sum(user => user.Octets);
        var old = sizes?.ExceptBy(residents.Select(resident => resident.User), user => user.User).Sum(user => user.Octets);
        var octetsOf = sizes?.ToLookup(user => user.User, user => user.Octets);
        var census = octetsOf is null ? null : residents.Aggregate(MailCensus.Empty, (sum, resident) => sum.With(octetsOf[resident.User].Sum()));
        var room = new StoreRoom(residents.Count, octets, null, context.Time.GetUtcNow()) { OldOctets = old, Mail = census is null ? null : new(census) };
        return room.Within(store);
    }

    /// <summary>Takes the free space from the capacity that the store has registered now.</summary>
    internal StoreRoom Within(StoreNode store) =>
        this with { FreeOctets = CapacityOf(store) - Octets is { } free ? Math.Max(0, free) : null };

    internal static long? CapacityOf(StoreNode store) => store.Servers.Min(server => server.Upkeep.Capacity);
}
