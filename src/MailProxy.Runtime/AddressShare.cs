using System.Net;

namespace MailProxy.Runtime;

internal sealed class AddressShare(IPAddress network)
{
    public IPAddress Network => network;

    public int Held { get; set; }

    public int Waiting { get; set; }

    /// <summary>The waiters from this address that are the first of their user.</summary>
    public LinkedList<TurnWaiter> Candidates { get; } = [];

    public LinkedListNode<AddressShare> InRound => field ??= new(this);
}
