using System.Collections.Concurrent;
using Xunit;

namespace MailProxy.Proxy.Tests.Soak;

/// <summary>Counts the actions and outcomes of the soak test's clients.</summary>
internal sealed class SoakTally
{
    private readonly ConcurrentDictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _wrong = new();

    public void Add(string kind) => _counts.AddOrUpdate(kind, 1, static (_, count) => count + 1);

    /// <summary>Records wrong bytes. They are always an error, even if the connection broke later.</summary>
    public void Wrong(string what) => _wrong.Enqueue(what);

    /// <summary>Asserts that every kind of client ran, that some finished normally, and that none got wrong bytes.</summary>
    public void AssertMuchHappened()
    {
        Assert.Empty(_wrong);
        foreach (var kind in Enum.GetNames<SoakAct>())
        {
            Assert.True(_counts.ContainsKey(kind), $"Nobody did {kind}.");
        }

        Assert.True(_counts.GetValueOrDefault("to the end") > 0);
    }

    public override string ToString() =>
        string.Join(", ", _counts.OrderBy(count => count.Key, StringComparer.Ordinal).Select(count => $"{count.Key} {count.Value}"));
}
