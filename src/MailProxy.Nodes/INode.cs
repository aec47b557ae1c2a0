namespace MailProxy.Nodes;

public interface INode : IAsyncDisposable
{
    /// <summary>Completes if the node has a problem that only a restart solves.</summary>
    Task Failed { get; }

    /// <summary>One line for <c>systemctl status</c>: what the node does, and what needs repair.</summary>
    string Status => "Serving";

    /// <summary>A liveness check: completes when all of the node's threads have responded. Never completes while one of them hangs.</summary>
    Task PingAsync() => Task.CompletedTask;

    /// <summary>
    /// Begins to read the configuration, certificates and keys again, and returns at once. Never throws: if a file has errors, they are logged, and the file is
    /// not used.
    /// </summary>
    void Reload();

    /// <summary>
    /// Stops the node. First, the node says that it is not ready. Then the node stops its listeners, then its sessions, and finally everything that the
    /// sessions used.
    /// </summary>
    Task StopAsync();
}
