namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>A seeded, thread-safe random generator. The seed determines which actions are requested. Their timing also depends on the machine.</summary>
internal sealed class ChaosDice(int seed)
{
    private readonly Lock _lock = new();
    private readonly Random _random = new(seed);

    /// <summary>Returns a number from 0 to <paramref name="bound"/>, exclusive.</summary>
    public int Next(int bound)
    {
        lock (_lock)
        {
            return _random.Next(bound);
        }
    }

    /// <summary>Returns true with the given probability in percent.</summary>
    public bool Percent(int share) => Next(100) < share;

    /// <summary>Returns a number between 50% and 150% of <paramref name="middle"/>.</summary>
    public int Around(int middle) => (middle / 2) + Next(Math.Max(1, middle));

    /// <summary>Returns a random element.</summary>
    public T Of<T>(IReadOnlyList<T> all) => all[Next(all.Count)];
}
