namespace MailProxy.Store.Engine.Identity;

/// <summary>
/// Says which store a data folder belongs to. Consul records the id under the store's name, so that no other folder passes for this one
/// (docs/store-repair.md).
/// </summary>
/// <param name="Store">The store's name.</param>
/// <param name="Replaced">The ids that Consul had before this one, the latest last. Consul has one of them again after it has gone back in time.</param>
public sealed record StoreIdentity(string Id, string Store, IdentityStanding Standing, ImmutableList<string> Replaced)
{
    private const int MostReplaced = 32;

    public static StoreIdentity New(string store) => new(RandomNumberGenerator.GetHexString(16, lowercase: true), store, IdentityStanding.New, []);

    /// <summary>Returns the identity with which this folder may serve under a name, or null if it may not.</summary>
    /// <param name="recorded">The id that Consul has for the name, or null if it has none.</param>
    public StoreIdentity? ServeAs(string store, string? recorded)
    {
        if (recorded == Id)
        {
            return this with { Store = store };
        }

        if (recorded is null)
        {
            // The folder may be a copy of one that goes on serving under the old name, so the two must not share an id.
            return store == Store ? this : New(store);
        }

        var isMeant = Standing == IdentityStanding.Chosen || Replaced.Contains(recorded);
        return store == Store && isMeant ? Replacing(recorded) : null;
    }

    /// <summary>Returns an identity that takes the place of whatever Consul has. Its id is new, so that no folder of earlier times has a claim on it.</summary>
    public StoreIdentity ChosenFor(string store)
    {
        var chosen = New(store) with { Standing = IdentityStanding.Chosen };
        return store == Store ? (chosen with { Replaced = Replaced }).Replacing(Id) : chosen;
    }

    private StoreIdentity Replacing(string id) => Replaced.Contains(id) ? this : this with { Replaced = [.. Replaced.TakeLast(MostReplaced - 1), id] };
}

public enum IdentityStanding
{
    /// <summary>The store has made up the id, and Consul has not confirmed it.</summary>
    New,

    /// <summary>An operator has said that this folder is the store's, and Consul does not know that yet.</summary>
    Chosen,

    Recorded,
}
