namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>
/// A link in the list of orders to forget users. A request keeps the link that was the newest when it began, and so finds the orders that have overtaken it.
/// Links that no request keeps are garbage.
/// </summary>
internal sealed class Forgetting(Func<DirectoryUser, bool> isMeant)
{
    private volatile Forgetting? _next;

    /// <summary>Appends an order, and returns it.</summary>
    public Forgetting Then(Func<DirectoryUser, bool> isMeantNext) => _next = new(isMeantNext);

    public bool IsOvertaken(DirectoryUser? user)
    {
        for (var order = _next; order is not null && user is not null; order = order._next)
        {
            if (order.Means(user))
            {
                return true;
            }
        }

        return false;
    }

    private bool Means(DirectoryUser user) => isMeant(user);
}
