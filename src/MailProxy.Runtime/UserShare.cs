namespace MailProxy.Runtime;

internal sealed class UserShare(string? name)
{
    public string? Name => name;

    public int Held { get; set; }

    public LinkedList<TurnWaiter> Waiters { get; } = [];
}
