namespace MailProxy.Runtime;

/// <summary>What holds for all connections that are kept for later requests.</summary>
public static class KeptConnections
{
    /// <summary>An older connection gets no further request, because only a new one checks the peer's name and certificate.</summary>
    public static TimeSpan GreatestAge { get; } = TimeSpan.FromMinutes(10);
}
