namespace MailProxy.Operations.Locks;

public sealed record LocksRequest : Request<LocksAnswer>;

public sealed record LocksAnswer(IReadOnlyList<LockLine> Locks, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText()
    {
        var table = new TextTable("NAME", "LOCKED", "MISSING AT");
        Locks.ToList().ForEach(line => table.Add(line.Name, line.Note, string.Join(", ", line.MissingAt)));
        return Locks.Count == 0 ? "No lock was found." : table.ToString();
    }
}

/// <param name="Name">A user's name, or <c>@domain</c>.</param>
/// <param name="Note">Who has locked it, when, and why.</param>
/// <param name="MissingAt">The proxies that lack this lock, and <c>Consul</c> if it does.</param>
public sealed record LockLine(string Name, string Note, IReadOnlyList<string> MissingAt);
