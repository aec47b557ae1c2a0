namespace MailProxy.Routing.Health;

/// <summary>Tests a server of a store by connecting to it in the same way as a login does.</summary>
public interface IServerProbe
{
    /// <summary>Returns what is wrong, or null if the server sends its greeting. The test takes 1.5 s at most.</summary>
    Task<ServerProblem?> ProbeAsync(StoreNode store, StoreCandidate server, CancellationToken cancellationToken);

    /// <summary>Returns true if another service greets, or an open session gets an answer. Takes 1 s at most.</summary>
    Task<bool> LivesAsync(StoreNode store, StoreCandidate server, StoreService silent, CancellationToken cancellationToken);

    /// <summary>Judges a server that is alive, by this proxy's own logins and deliveries there.</summary>
    /// <param name="problem">The result of <see cref="ProbeAsync"/>.</param>
    Task<ServiceVerdict> JudgeAsync(StoreNode store, StoreCandidate server, ServerProblem? problem, CancellationToken cancellationToken);

    /// <summary>Returns true if nothing that this proxy sees speaks against a fault that another proxy has found.</summary>
    Task<bool> AgreesAsync(StoreNode store, StoreCandidate server, ServiceFault fault, CancellationToken cancellationToken);
}

/// <summary>Why a server's main service has not greeted.</summary>
/// <param name="IsDefinite">See <see cref="ProbeProblem.IsDefinite"/>.</param>
/// <param name="IsAlive">True if the server has answered something else meanwhile. Not tested if the problem is definite.</param>
public sealed record ServerProblem(StoreService Service, string Text, bool IsDefinite = false, bool IsAlive = false)
{
    /// <summary>True if this proxy is sending the server more than it can take at once, which explains some seconds of silence.</summary>
    public bool IsPressed { get; init; }

    /// <inheritdoc cref="ProbeProblem.IsLocal"/>
    public bool IsLocal { get; init; }
}
