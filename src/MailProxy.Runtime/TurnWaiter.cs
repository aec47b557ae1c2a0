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
