namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>The size of a chaos run.</summary>
/// <param name="Users">The number of users. Each user always has an IDLE session.</param>
/// <param name="Moves">The number of moves to begin.</param>
/// <param name="Movers">The number of operators who move users concurrently.</param>
/// <param name="KillEvery">The average time between two kills. It varies by ±50%.</param>
/// <param name="Senders">The number of concurrent deliveries.</param>
/// <param name="Pause">
/// The average pause in milliseconds between two messages of a sender, and between two sessions of a user (except the IDLE session). It varies by ±50%.
/// </param>
/// <param name="Limit">No more moves begin after this time.</param>
internal sealed record ChaosSize(int Users, int Moves, int Movers, TimeSpan KillEvery, int Senders, int Pause, TimeSpan Limit)
{
    /// <summary>The size for normal test runs.</summary>
    public static readonly ChaosSize Small = new(25, 40, 3, TimeSpan.FromSeconds(2), 2, 2_000, TimeSpan.FromSeconds(40));

    /// <summary>The full size, which the product must pass.</summary>
    public static readonly ChaosSize Full = new(200, 500, 8, TimeSpan.FromSeconds(3), 6, 10_000, TimeSpan.FromMinutes(5));
}
