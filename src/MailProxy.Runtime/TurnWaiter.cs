using System.Net;

namespace MailProxy.Runtime;

/// <summary>A request in a <see cref="FairLine"/>.</summary>
/// <param name="until">The timestamp at which its patience ends.</param>
internal sealed class TurnWaiter(UserShare user, AddressShare address, long until, Func<bool> isNeedless)
{
    public UserShare User => user;

    public AddressShare Address => address;

    public long Until => until;

    public Func<bool> IsNeedless => isNeedless;

    /// <summary>The turns that its user and its address have.</summary>
    public int Held => user.Held + address.Held;

    public bool IsWaiting => AtUser.List is not null;

    public LinkedListNode<TurnWaiter> AtUser => field ??= new(this);

    public LinkedListNode<TurnWaiter> AtAddress => field ??= new(this);

    public TaskCompletionSource<Turn?> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

internal sealed class UserShare(string? name)
{
    public string? Name => name;

    public int Held { get; set; }

    public LinkedList<TurnWaiter> Waiters { get; } = [];
}

internal sealed class AddressShare(IPAddress network)
{
    public IPAddress Network => network;

    public int Held { get; set; }

    public int Waiting { get; set; }

    /// <summary>The waiters from this address that are the first of their user.</summary>
    public LinkedList<TurnWaiter> Candidates { get; } = [];

    public LinkedListNode<AddressShare> InRound => field ??= new(this);
}
