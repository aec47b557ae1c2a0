namespace MailProxy.Routing.Consul;

/// <summary>The names of the keys that MailProxy reads and writes in Consul.</summary>
internal sealed record ConsulKeys(string Prefix)
{
    public string Moves => $"{Prefix}/moves/";

    public string Proxies => $"{Prefix}/proxies/";

    public string Members => $"{Prefix}/members/";

    public string Places => $"{Prefix}/places/";

    public string Stores => $"{Prefix}/stores/";

    public string Member(string node) => Members + node;

    /// <summary>The keys by which commands call the attention of proxies that watch the pins in parts.</summary>
    public string PinBells => $"{Moves}.pins/";

    /// <summary>A write makes them read all pins again.</summary>
    public string AllPinsBell => $"{PinBells}all";

    /// <summary>Has the name of a pin that was written last. There are 256 such keys, so that commands seldom overwrite a name that is not yet read.</summary>
    public string PinBell(string user) => PinBells + DigestOf(user)[..2];

    public string Move(string id) => Moves + id;

    public string Acks(string id) => $"{Moves}{id}/acks/";

    public string LastPass(string id) => $"{Moves}{id}/last-pass";

    /// <summary>Exists while a command purges, merges or restores the user's mail. The digest fits into every Consul's URLs.</summary>
    public string MailLock(string user) => $"{Moves}.locks/{DigestOf(user)}";

    /// <summary>The folder with the copies by doveadm that have not answered. No proxy may write here.</summary>
    public string Backups => $"{Plans}.backups/";

    public string BackupsOf(string user) => $"{Backups}{DigestOf(user)}/";

    /// <summary>The record of an old copy that was too full to take it.</summary>
    public string CopyRecord(string store, string user) => $"{Plans}.old-copies/{store}/{DigestOf(user)}";

    /// <summary>The folder that names the set-aside files which wait for an operator.</summary>
    public string SetAside => $"{Plans}.set-aside/";

    public string Rooms => $"{Prefix}/room/";

    public string Domains => $"{Prefix}/domains/";

    public string Ack(string id, string proxy) => Acks(id) + proxy;

    public string Proxy(string node) => Proxies + node;

    /// <summary>The mark of <see cref="RouteLoss"/>. Every proxy's token may write here, and a key without a session counts as no proxy.</summary>
    public string Origin => $"{Proxies}.origin";

    /// <summary>The folder that names each proxy with its own copy of the users. Its key has no session, so it stays while the proxy is stopped.</summary>
    public string Copies => $"{Proxies}.copies/";

    /// <summary>The folder that names each proxy which has not stopped in order. Its keys have no session.</summary>
    public string Known => $"{Proxies}.known/";

    /// <summary>When a proxy last saw Consul go back in time.</summary>
    public string Rewound => $"{Proxies}.rewound";

    /// <summary>See <see cref="Membership.SharedAddresses"/>.</summary>
    public string Addresses => $"{Proxies}.addresses";

    /// <summary>The key of a <see cref="FolderMark"/>.</summary>
    public string Newest(string routes) => $"{Proxies}.newest/{routes}";

    /// <summary>What <c>locate --all</c> last found.</summary>
    public string Search => $"{Plans}.search";

    public string Locks => $"{Prefix}/locks/";

    public string Slots => $"{Prefix}/slots";

    public string Pins => $"{Prefix}/users/";

    /// <summary>Written by a command just before it deletes the last pins.</summary>
    public string Unpinned => $"{Prefix}/unpinned";

    /// <summary>Locked by a command while it writes homes into the directory.</summary>
    public string HomesLock => $"{Plans}.homes";

    /// <summary>The folder with the writes of homes that the directory has not answered.</summary>
    public string UnsettledHomes => $"{Plans}.unsettled/";

    public string Plans => $"{Prefix}/plans/";

    public string Plan(string id) => Plans + id;

    public string Jobs => $"{Prefix}/jobs/";

    public string Job(string id) => Jobs + id;

    /// <summary>The key with which an operator asks the job's node to stop.</summary>
    public string JobStop(string id) => $"{Jobs}{id}/stop";

    public string StoreState(string store) => Stores + store;

    public string Pair(string store) => $"{Prefix}/pairs/{store}";

    /// <summary>The key that names the node of a pair which an operator has declared lost.</summary>
    public string LostNode(string store) => $"{Plans}.lost/{store}";

    /// <summary>The key with the id of the data folder from which a reference store serves.</summary>
    public string Identity(string store) => $"{Prefix}/identities/{store}";

    public string Pin(string user) => Pins + user;

    /// <summary>The key with the table that assigns the store's users to its servers.</summary>
    public string Table(string store) => Places + store;

    /// <summary>Returns false for a key that is not one of <see cref="Table"/>.</summary>
    public bool TryReadTable(string key, out string store)
    {
        store = key.StartsWith(Places, StringComparison.Ordinal) ? key[Places.Length..] : "";
        return StoreId.Problem(store) is null;
    }

    /// <summary>The key with the regular runs of the program CatchUp for a standby.</summary>
    public string CatchUp(string store, string server) => $"{Places}{store}/catch-up/{ServerName.ToSegment(server)}";

    /// <summary>The key with which a proxy reports that it cannot log in to a store's server. The key exists as long as the problem lasts.</summary>
    public string Silence(string store, string server, string node) => $"{Places}{store}/silent/{ServerName.ToSegment(server)}/{node}";

    /// <summary>Splits a key from <see cref="Silence"/> into the names of the store, the server and the proxy's node. Returns false for other keys.</summary>
    public bool TryReadSilence(string key, out string store, out string server, out string node) =>
        TryReadReport(key, "silent", out store, out server, out node);

    /// <summary>The key with which a proxy tells the others what it holds at a server that fails.</summary>
    public string Load(string store, string server, string node) => $"{Places}{store}/load/{ServerName.ToSegment(server)}/{node}";

    public bool TryReadLoad(string key, out string store, out string server, out string node) =>
        TryReadReport(key, "load", out store, out server, out node);

    private static string DigestOf(string user) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(user)));

    private bool TryReadReport(string key, string kind, out string store, out string server, out string node)
    {
        (store, server, node) = ("", "", "");
        if (key.StartsWith(Places, StringComparison.Ordinal) && key[Places.Length..].Split('/') is [var first, var folder, var second, var third]
            && folder == kind && first.Length > 0 && second.Length > 0 && third.Length > 0)
        {
            (store, server, node) = (first, ServerName.FromSegment(second), third);
            return true;
        }

        return false;
    }

    /// <summary>Says why a text cannot be the id of a move, or returns null if the text is a valid id.</summary>
    public static string? IdProblem(string id) =>
        id.Length is > 0 and <= 64 && id.All(char.IsAsciiLetterOrDigit) ? null : "the id of a move has 1 to 64 letters and digits";
}
