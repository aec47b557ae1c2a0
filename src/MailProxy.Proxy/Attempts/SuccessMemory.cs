namespace MailProxy.Proxy.Attempts;

/// <summary>
/// The only memory of who has succeeded before. It is always on, and holds hashes, but no name and no address.
/// Thread-safe.
/// </summary>
/// <param name="seed">Must be random, so that nobody can choose a name that counts as known.</param>
/// <param name="memory">The bytes that the process may use. Each of the two tables takes at most a 64th of them, or 4 MiB.</param>
public sealed class SuccessMemory(ulong seed, long? memory = null)
{
    private const uint Anybody = uint.MaxValue;

    internal ulong Seed => seed;

    internal SuccessTable Clients { get; } = SuccessTable.For(memory);

    // Apart from the clients, so that neither a crowd of senders nor made-up recipients push the other kind out.
    internal SuccessTable Addresses { get; } = SuccessTable.For(memory);

    public static SuccessMemory Empty() => new(StableHash.NewSeed());

    /// <summary>Gives the attempt its <see cref="Attempt.Past"/>, and remembers it if it is a success.</summary>
    public void Note(ref Attempt attempt)
    {
        var network = NetworkOf(attempt.Client);
        var (client, address, user) = KeysOf(attempt, network);
        attempt.Past = new(client, address, Clients.Get(client));
        if (attempt.Outcome is not null || attempt.IsOpen)
        {
            return;
        }

        if (attempt.HasGoodbye is { } hasGoodbye && !IsUsualEnd(hasGoodbye, client, user))
        {
            (attempt.Outcome, attempt.Detail) = (OutcomeCodes.SessionDropped, attempt.Name + " has not logged out");
            return;
        }

        if (!attempt.IsProven)
        {
            Clients.Set(client, user);
            Clients.Set(address, user);
        }

        if (attempt is { Kind: AttemptKind.Login, User: { } name })
        {
            var key = StableHash.Of(name, seed);
            Clients.Set(key, user);
            Clients.Set(StableHash.Combine(key, network), user);
        }

        if (attempt.Recipient is { } recipient)
        {
            Note(recipient, AddressFacts.TookMail);
        }
    }

    /// <param name="user">The user's name in the directory.</param>
    public bool HasLoggedIn(string user) => Clients.Get(StableHash.Of(user, seed)) != 0;

    /// <summary>The same from this address, or for IPv6 from its /64.</summary>
    public bool HasLoggedIn(string user, EndPoint? client) =>
        Clients.Get(StableHash.Combine(StableHash.Of(user, seed), NetworkOf(client))) != 0;

    /// <summary>True if at least one of these facts is known of the mail address.</summary>
    internal bool Has(string address, AddressFacts facts) => (Addresses.Get(StableHash.Of(address, seed)) & (uint)facts) != 0;

    internal void Note(string address, AddressFacts facts, AddressFacts outdated = AddressFacts.None) =>
        Addresses.Set(StableHash.Of(address, seed), (uint)facts, (uint)outdated);

    private static ulong NetworkOf(EndPoint? client) => ClientNetwork.Of(client)?.Prefix ?? 0;

    // A submitter is the same at any address. A sending server is its address, whatever senders it names. Anybody else is a name at
    // one address, for each kind of attempts, because some mail clients never end a session well.
    private (ulong Client, ulong Address, uint User) KeysOf(in Attempt attempt, ulong network)
    {
        var listener = StableHash.Of(attempt.Listener, ~seed);
        var address = StableHash.Combine(listener, network);
        if (attempt.Kind == AttemptKind.IncomingMail || attempt.Name is not { } name)
        {
            return (address, address, attempt.Recipient is { } recipient ? StableHash.BitOf(recipient) : Anybody);
        }

        var hash = StableHash.Of(name);
        var client = StableHash.Combine(attempt.IsProven ? ~listener : address, ((ulong)attempt.Kind << 32) | (uint)hash);
        return (client, address, 1U << (hash & 31));
    }

    // Many clients never say goodbye, so only one that has done so must go on doing it.
    private bool IsUsualEnd(bool hasGoodbye, ulong client, uint user)
    {
        var key = StableHash.Combine(client, 0);
        if (!hasGoodbye)
        {
            return Clients.Get(key) == 0;
        }

        Clients.Set(key, user);
        return true;
    }
}

/// <summary>What a proxy has learnt of a mail address.</summary>
[Flags]
internal enum AddressFacts
{
    None = 0,

    /// <summary>The directory has found it. That proves little if the directory takes every name.</summary>
    Listed = 1,

    /// <summary>Mail for this recipient was taken.</summary>
    TookMail = 2,

    /// <summary>A store has taken mail for the mailbox of this name.</summary>
    Delivered = 4,

    /// <summary>It has left the directory as a closed account, not by a loss.</summary>
    Closed = 8,
}
