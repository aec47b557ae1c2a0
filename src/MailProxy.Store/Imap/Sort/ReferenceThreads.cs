namespace MailProxy.Store.Imap.Sort;

/// <summary>The threading algorithm REFERENCES. The step numbers in the comments are those of RFC 5256 3.</summary>
internal sealed class ReferenceThreads
{
    // Before a child is linked to a parent, the parent's ancestors are checked for a loop. If there are more than this many ancestors, the check stops and the
    // child is not linked. Without the limit, unusual references could make threading take hours.
    private const int DepthLimit = 1_000;

    private readonly Dictionary<string, Position> _places = new(StringComparer.Ordinal);
    private readonly List<Position> _messages = [];

    // Step 1: links the message and its references into a tree.
    public void Add(ThreadNode message, string? id, IEnumerable<string> references)
    {
        var place = id is not null && PlaceOf(id) is { Message: null } free ? free : new();
        place.Message = message;
        _messages.Add(place);
        Position? parent = null;
        foreach (var child in references.Select(PlaceOf))
        {
            if (child.Parent is null)
            {
                Link(parent, child);
            }

            parent = child;
        }

        place.Parent = null;
        Link(parent, place);
    }

    /// <summary>Returns the threads. They are not sorted.</summary>
    public List<ThreadNode> Finish()
    {
        // Steps 2 and 3: the placeholder of a missing message is kept only if it is the root of a thread and has several children.
        List<ThreadNode> threads = [];
        foreach (var place in _messages)
        {
            if (Anchor(place) is not { } parent)
            {
                threads.Add(place.Message!);
                continue;
            }

            if (parent.Message is null)
            {
                threads.Add(parent.Message = new());
            }

            parent.Message.Children.Add(place.Message!);
        }

        return JoinSubjects([.. threads.Select(top => top is { IsMissing: true, Children: [var only] } ? only : top).OrderBy(top => top.Order)]);
    }

    // Returns the nearest ancestor that is a real message and not a placeholder. If there is none, returns the root. The nodes on the way are linked directly
    // to the result (path compression), so that no path is walked twice.
    private static Position? Anchor(Position place)
    {
        var anchor = place.Parent;
        while (anchor is { Message: null, Parent: { } above })
        {
            anchor = above;
        }

        for (var passed = place; passed.Parent != anchor;)
        {
            var next = passed.Parent!;
            passed.Parent = anchor;
            passed = next;
        }

        return anchor;
    }

    private static void Link(Position? parent, Position child)
    {
        var depth = 0;
        for (var above = parent; above is not null; above = child.HasChildren ? above.Parent : null)
        {
            if (above == child || ++depth > DepthLimit)
            {
                return;
            }
        }

        child.Parent = parent;
        parent?.HasChildren = true;
    }

    // Step 5: merges threads that have the same base subject.
    private static List<ThreadNode> JoinSubjects(List<ThreadNode> threads)
    {
        List<ThreadNode> joined = [];
        foreach (var same in threads.GroupBy(
            top => (top.IsMissing ? top.Children.MinBy(child => child.Order)! : top).Subject.Text ?? "", StringComparer.Ordinal))
        {
            if (same.Key.Length == 0)
            {
                joined.AddRange(same);
                continue;
            }

            var chosen = same.FirstOrDefault(top => top.IsMissing) ?? same.FirstOrDefault(top => !top.Subject.IsReply) ?? same.First();
            var head = chosen;
            foreach (var top in same.Where(top => top != chosen))
            {
                head = head.IsMissing || (top.Subject.IsReply && !head.Subject.IsReply) ? head : new() { Children = { head } };
                head.Children.AddRange(top.IsMissing ? top.Children : [top]);
            }

            joined.Add(head);
        }

        return joined;
    }

    private Position PlaceOf(string id) => _places.TryGetValue(id, out var place) ? place : _places[id] = new();

    private sealed class Position
    {
        public ThreadNode? Message { get; set; }

        public Position? Parent { get; set; }

        public bool HasChildren { get; set; }
    }
}
