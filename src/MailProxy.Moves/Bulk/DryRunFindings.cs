using System.Collections.Concurrent;

namespace MailProxy.Moves.Bulk;

/// <summary>Collects what the dry run of each user has found, and sums it up by cause.</summary>
internal sealed class DryRunFindings
{
    private const int NamedUsers = 3;

    private readonly ConcurrentBag<(string User, MoveNote Note, bool Blocks)> _found = [];
    private int _users;

    public int Users => _users;

    public void Add(MovePreview preview)
    {
        Interlocked.Increment(ref _users);
        foreach (var note in preview.Findings)
        {
            _found.Add((preview.User, note, false));
        }
    }

    public void Add(string user, MoveException refusal)
    {
        Interlocked.Increment(ref _users);
        _found.Add((user, new(refusal.Cause ?? MoveCauses.Other, $"cannot be moved: {refusal.Message}"), true));
    }

    /// <summary>Returns each sentence once.</summary>
    public IEnumerable<string> Notes() => _found.GroupBy(one => one.Note.Text, one => one.User)
        .Select(same => $"{(same.Count() == 1 ? same.First() : $"{same.Count()} users")}: {same.Key}").Order(StringComparer.Ordinal);

    /// <summary>Those that keep users from moving come first, and then those with the most users.</summary>
    public List<BulkMoveCause> Causes() =>
    [
        .. _found.OrderBy(one => one.User, StringComparer.Ordinal).GroupBy(one => (one.Note.Cause, one.Blocks))
            .Select(same => new BulkMoveCause(same.Key.Cause, same.Key.Blocks, [.. same.Select(one => one.User).Distinct()], same.First().Note.Text))
            .OrderByDescending(cause => cause.Blocks)
            .ThenByDescending(cause => cause.Users.Count)
            .ThenBy(cause => cause.Cause, StringComparer.Ordinal),
    ];

    public IEnumerable<string> Summary()
    {
        var blocked = _found.Count(one => one.Blocks);
        yield return $"Of {Users} users, {Users - blocked} can move and {blocked} cannot.{(_found.IsEmpty ? "" : " By cause:")}";
        foreach (var cause in Causes())
        {
            var names = string.Join(", ", cause.Users.Take(NamedUsers)) + (cause.Users.Count > NamedUsers ? ", ..." : "");
            yield return $"  {cause.Cause}: {cause.Users.Count} users {(cause.Blocks ? "cannot move" : "can move")} ({names})";
            yield return $"      {cause.Users[0]}: {cause.Example}";
        }
    }
}
