namespace MailProxy.Routing.Consul.Watch;

/// <summary>The time limits for watching Consul.</summary>
internal sealed record WatchOptions
{
    /// <summary>The longest time that a query waits for a change.</summary>
    public TimeSpan Wait { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The shortest time between the starts of two queries. The default allows at most five queries a second, even if keys change all the time or an agent
    /// never waits for a change. Changes still take effect within a second, which the documentation promises.
    /// </summary>
    public TimeSpan MinInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The first pause after a failure. Each further failure doubles the pause.</summary>
    public TimeSpan FirstBackoff { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest pause after failures. When the Consul agent works again, the watch notices that within this time.</summary>
    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The longest pause between queries that return early without a change, for example while a Consul server is stopping. Each such query makes the pause
    /// longer, up to this time.
    /// </summary>
    public TimeSpan MaxEarlyPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>With more pins than this, they are watched in parts. That ends below three quarters of it.</summary>
    public int PartsAbove { get; init; } = 2 * ProxyPins.Announced;

    /// <summary>How often the pins are read that no watch of a part covers.</summary>
    public TimeSpan ReadGapsEvery { get; init; } = TimeSpan.FromSeconds(45);

    /// <summary>The pause before the next query if Consul's last answer was doubtful, for example because many keys had suddenly disappeared.</summary>
    public TimeSpan DoubtInterval { get; init; } = TimeSpan.FromSeconds(1);
}
