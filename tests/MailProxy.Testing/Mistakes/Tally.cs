using System.Collections.Concurrent;

namespace MailProxy.Testing.Mistakes;

/// <summary>Counts what has happened, so that a run in which nothing happens shows.</summary>
internal sealed class Tally
{
    private readonly ConcurrentDictionary<(string Row, string What), int> _counts = new();

    public int this[string row, string what] => _counts.GetValueOrDefault((row, what));

    public void Add(string row, string what, int count = 1) => _counts.AddOrUpdate((row, what), count, (_, sum) => sum + count);

    /// <summary>tests/chaos/mistakes adds up these lines of all its processes.</summary>
    public IEnumerable<string> Lines() =>
        from count in _counts.OrderBy(count => $"{count.Key}", StringComparer.Ordinal)
        group $"{count.Value} {count.Key.What}" by count.Key.Row into row
        select $"# {row.Key}: {string.Join(", ", row)}";
}
