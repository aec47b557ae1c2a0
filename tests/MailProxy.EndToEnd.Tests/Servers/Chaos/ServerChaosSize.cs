namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>The size of a chaos run.</summary>
/// <param name="Users">The number of users. Each user always has an IDLE session.</param>
/// <param name="Lasts">How long faults are injected.</param>
/// <param name="FaultEvery">The average time between two faults. It varies by ±50%.</param>
/// <param name="AtOnce">The maximum number of simultaneous faults.</param>
/// <param name="Longest">The longest time that a process is down or frozen, in milliseconds.</param>
/// <param name="Senders">The number of concurrent deliveries.</param>
/// <param name="Pause">The average pause in milliseconds between two sessions of a user (except the IDLE session). It varies by ±50%.</param>
internal sealed record ServerChaosSize(int Users, TimeSpan Lasts, TimeSpan FaultEvery, int AtOnce, int Longest, int Senders, int Pause)
{
    /// <summary>The size for normal test runs.</summary>
    public static readonly ServerChaosSize Small = new(25, TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(3), 2, 8_000, 2, 6_000);

    /// <summary>The full size, which the product must pass.</summary>
    public static readonly ServerChaosSize Full = new(60, TimeSpan.FromMinutes(10), TimeSpan.FromSeconds(8), 2, 40_000, 4, 12_000);
}
