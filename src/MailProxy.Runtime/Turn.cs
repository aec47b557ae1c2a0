namespace MailProxy.Runtime;

/// <summary>The permission of a <see cref="TurnQueue"/> for one request. The default value belongs to no queue.</summary>
public readonly struct Turn
{
    private readonly TurnQueue? _queue;

    internal Turn(TurnQueue queue, long began, long second) => (_queue, Began, Second) = (queue, began, second);

    internal long Began { get; }

    internal long Second { get; }

    internal bool IsLoadLight { get; init; }

    /// <summary>Null if the request did not have to wait.</summary>
    internal TurnWaiter? Waiter { get; init; }

    /// <param name="isAnswered">True if the server did its usual work for the request.</param>
    public void End(bool isAnswered) => _queue?.End(this, isAnswered);
}
