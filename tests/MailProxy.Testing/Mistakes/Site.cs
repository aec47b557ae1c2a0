namespace MailProxy.Testing.Mistakes;

/// <summary>The stores of an order. Users begin at the first, which also has the flaw.</summary>
public sealed record Site(IReadOnlyList<SiteStore> Stores, Flaw Flaw)
{
    public const string Alice = "alice@example.org";
    public const string Bob = "bob@example.org";

    /// <summary>Stands for the owner of the public folder's mail.</summary>
    public const string Everybody = "public@example.org";

    public static IReadOnlyList<string> Users { get; } = [Alice, Bob];

    /// <summary>No step touches this store. At the end, it gets the mail that only a command can bring back.</summary>
    public static SiteStore Spare { get; } = new("spare", Server.Maildir);

    /// <summary>In memory: a SELECT makes UIDs last that would otherwise shift or change, as at Courier.</summary>
    public bool SettlesUids { get; init; }

    /// <summary>The one server that the Dovecots can read by <c>imapc</c>.</summary>
    public SiteStore? ImapcHost => Stores.FirstOrDefault(store => !store.IsDovecot);

    public SiteStore this[string id] => Stores.Single(store => store.Id == id);

    /// <summary>The stores to which the manual allows a move.</summary>
    public IReadOnlyList<string> TargetsOf(string from)
    {
        var reachesDovecots = this[from].IsDovecot || this[from] == ImapcHost;
        var able = Stores.Where(store => store.Server == Server.Reference || (store.IsDovecot && reachesDovecots));
        return [.. able.Select(store => store.Id).Where(id => id != from)];
    }

    public override string ToString() => $"stores: {string.Join(", ", Stores.Select(store => store.Id))}; flaw: {Flaw}";
}

public sealed record SiteStore(string Id, Server Server)
{
    public bool IsDovecot => Server is Server.Maildir or Server.Mdbox;
}

public enum Server
{
    Reference,
    Maildir,
    Mdbox,
    Imap,
}

public enum Flaw
{
    None,
    OneFolder, // The first two stores have the same mail folder.
    PublicFolder,
    ShiftingUids,
    ChangingUidValidity,
}
