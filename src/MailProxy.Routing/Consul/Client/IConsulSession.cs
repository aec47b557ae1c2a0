namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's sessions. A session can lock keys, and these locks end when the session ends.</summary>
public interface IConsulSession
{
    Task<string> CreateAsync(SessionDefinition session, CancellationToken cancellationToken);

    /// <summary>
    /// Renews a session, or returns false if it is lost. Call this three times per TTL, e.g. every 5 s for a TTL of 15 s. If no renewal succeeds for a whole
    /// TTL, the session must be treated as lost.
    /// </summary>
    Task<bool> RenewAsync(string id, CancellationToken cancellationToken);

    /// <summary>Ends a session. The session's keys are unlocked or deleted, and cannot be locked again until the lock delay is over.</summary>
    Task DestroyAsync(string id, CancellationToken cancellationToken);

    /// <summary>Reads a session, or returns null if the session is lost.</summary>
    Task<SessionInfo?> InfoAsync(string id, CancellationToken cancellationToken);
}
