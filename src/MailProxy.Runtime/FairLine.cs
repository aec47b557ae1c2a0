using System.Net;

namespace MailProxy.Runtime;

/// <summary>
/// The order of the requests that wait for a turn. Each user has one candidate, which waits at its address. Addresses
/// take turns, and whoever holds fewer turns goes first. So slow requests do not gather all turns. Not thread-safe.
/// </summary>
internal sealed class FairLine(int mostWaiting)
{
    // So many addresses, and so many candidates of each, are compared for a turn. That bounds the work of a choice.
    private const int Compared = 16;

    private readonly Dictionary<string, UserShare> _users = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<IPAddress, AddressShare> _addresses = [];
    private readonly LinkedList<AddressShare> _round = [];

    // The most turns that one user, and one address, have held since the line was last unused.
    private int _mostOfUser;
    private int _mostOfAddress;

    public int Count { get; private set; }

    /// <summary>No waiter's <see cref="TurnWaiter.Held"/> is greater. Unlike <see cref="Peek"/>, this costs nothing.</summary>
    public int HeldAtMost => _mostOfUser + _mostOfAddress;

    public IEnumerable<TurnWaiter> All =>
        _round.SelectMany(address => address.Candidates).SelectMany(candidate => candidate.User.Waiters);

    /// <summary>Returns null if there is no room.</summary>
    public TurnWaiter? Add(Asker asker, long until, Func<bool> isNeedless)
    {
        var network = asker.Network();
        var address = _addresses.GetValueOrDefault(network) ?? new(network);
        if (asker.User is null || !_users.TryGetValue(asker.User, out var user))
        {
            user = new(asker.User);
        }

        if (!HasRoomFor(user, address))
        {
            return null;
        }

        _addresses[network] = address;
        if (user.Name is not null)
        {
            _users[user.Name] = user;
        }

        var waiter = new TurnWaiter(user, address, until, isNeedless);
        if (address.Waiting == 0 && user.Waiters.Last is { Value.Address.Waiting: > 1 })
        {
            // The user does not wait behind all that a script, or a stranger, sends in the user's name from elsewhere.
            user.Waiters.AddAfter(user.Waiters.First!, waiter.AtUser);
        }
        else
        {
            user.Waiters.AddLast(waiter.AtUser);
        }

        address.Waiting++;
        Count++;
        Nominate(user);
        return waiter;
    }

    /// <summary>Returns the waiter that is next, or null if nobody waits.</summary>
    /// <param name="mostHeld">The greatest <see cref="TurnWaiter.Held"/> of the candidates that were compared.</param>
    public TurnWaiter? Peek(out int mostHeld)
    {
        TurnWaiter? next = null;
        mostHeld = 0;
        var leastHeld = int.MaxValue;
        var address = _round.First;
        for (var addresses = 0; address is not null && addresses < Compared; addresses++, address = address.Next)
        {
            var candidate = address.Value.Candidates.First;
            for (var candidates = 0; candidate is not null && candidates < Compared; candidates++, candidate = candidate.Next)
            {
                var held = candidate.Value.Held;
                mostHeld = Math.Max(mostHeld, held);
                if (held < leastHeld)
                {
                    (next, leastHeld) = (candidate.Value, held);
                }
            }
        }

        return next;
    }

    /// <summary>Removes a waiter that gets its turn. The turn counts for it until <see cref="Release"/>.</summary>
    public void Serve(TurnWaiter waiter)
    {
        _mostOfUser = Math.Max(_mostOfUser, ++waiter.User.Held);
        _mostOfAddress = Math.Max(_mostOfAddress, ++waiter.Address.Held);
        _round.Remove(waiter.Address.InRound);
        _round.AddLast(waiter.Address.InRound);
        Remove(waiter);
    }

    public void Release(TurnWaiter waiter)
    {
        waiter.User.Held--;
        waiter.Address.Held--;
        ForgetIdleShares(waiter);
    }

    public void Remove(TurnWaiter waiter)
    {
        var address = waiter.Address;
        waiter.User.Waiters.Remove(waiter.AtUser);
        address.Waiting--;
        Count--;
        if (waiter.AtAddress.List is not null)
        {
            address.Candidates.Remove(waiter.AtAddress);
            Nominate(waiter.User);
            if (address.Candidates.Count == 0)
            {
                _round.Remove(address.InRound);
            }
        }

        ForgetIdleShares(waiter);
    }

    // The last tenth of the room is kept for those who have not filled the rest.
    private bool HasRoomFor(UserShare user, AddressShare address)
    {
        var kept = mostWaiting / 10;
        var isAddressUnknown = address.Network.Equals(IPAddress.None);
        var isModest = user.Waiters.Count == 0 && (isAddressUnknown || address.Waiting < kept);
        return Count < (isModest ? mostWaiting : mostWaiting - kept);
    }

    private void Nominate(UserShare user)
    {
        if (user.Waiters.First?.Value is not { AtAddress.List: null } first)
        {
            return;
        }

        first.Address.Candidates.AddLast(first.AtAddress);
        if (first.Address.InRound.List is null)
        {
            _round.AddLast(first.Address.InRound);
        }
    }

    private void ForgetIdleShares(TurnWaiter waiter)
    {
        if (waiter.User is { Held: 0, Waiters.Count: 0, Name: { } name })
        {
            _users.Remove(name);
        }

        if (waiter.Address is { Held: 0, Waiting: 0 })
        {
            _addresses.Remove(waiter.Address.Network);
        }

        if (_addresses.Count == 0)
        {
            (_mostOfUser, _mostOfAddress) = (0, 0);
        }
    }
}
