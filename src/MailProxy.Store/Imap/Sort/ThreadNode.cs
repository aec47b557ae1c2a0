namespace MailProxy.Store.Imap.Sort;

/// <summary>A message in a thread, or a placeholder for a missing message. Threads may be very deep, so this class uses no recursion.</summary>
internal sealed class ThreadNode
{
    /// <summary>The message's number in the response, or 0 if the message is missing.</summary>
    public uint Number { get; init; }

    /// <summary>The time at which the message was sent, in seconds since 1970.</summary>
    public long Sent { get; init; }

    public BaseSubject Subject { get; init; }

    public List<ThreadNode> Children { get; } = [];

    public bool IsMissing => Number == 0;

    /// <summary>The sort key among siblings. A missing message uses the key of its oldest child.</summary>
    public (long Sent, uint Number) Order => IsMissing ? Children.Min(child => child.Order) : (Sent, Number);

    /// <summary>Writes threads such as <c>(2)(3 6 (4 23)(44 7 96))</c>, with siblings in their order.</summary>
    public static string Describe(List<ThreadNode> threads)
    {
        var text = new StringBuilder();

        // Null stands for a closing parenthesis.
        var waiting = new Stack<ThreadNode?>(threads.OrderByDescending(thread => thread.Order));
        while (waiting.TryPop(out var node))
        {
            if (node is null)
            {
                text.Append(')');
                continue;
            }

            text.Append('(');
            for (; node is { IsMissing: false, Children: [var only] }; node = only)
            {
                text.Append(CultureInfo.InvariantCulture, $"{node.Number} ");
            }

            _ = node.IsMissing ? text : text.Append(CultureInfo.InvariantCulture, $"{node.Number}{(node.Children.Count > 0 ? " " : "")}");
            waiting.Push(null);
            node.Children.OrderByDescending(child => child.Order).ToList().ForEach(waiting.Push);
        }

        return text.ToString();
    }
}
