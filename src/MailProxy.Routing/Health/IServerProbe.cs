namespace MailProxy.Routing.Health;

/// <summary>Tests a server of a store by connecting to it in the same way as a login does.</summary>
public interface IServerProbe
{
    /// <summary>Returns what is wrong, or null if the server sends its greeting. The test takes 1.5 s at most.</summary>
    Task<string?> ProbeAsync(StoreNode store, StoreCandidate server, CancellationToken cancellationToken);

    /// <summary>Judges a server that greets, by this proxy's own logins and deliveries there.</summary>
    Task<ServiceVerdict> JudgeAsync(StoreNode store, StoreCandidate server, CancellationToken cancellationToken);

    /// <summary>Returns true if nothing that this proxy sees speaks against a fault that another proxy has found.</summary>
    Task<bool> AgreesAsync(StoreNode store, StoreCandidate server, ServiceFault fault, CancellationToken cancellationToken);
}
