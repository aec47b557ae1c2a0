namespace MailProxy.Http.Health;

/// <summary>
/// A condition that must hold before this node is ready. Every request for <c>/readyz</c> reads all conditions, so the properties must answer from memory.
/// </summary>
public interface IReadinessCheck
{
    /// <summary>The name in <c>/readyz?verbose</c>: short and in lower case, such as <c>directory</c>.</summary>
    string Name { get; }

    /// <summary>The reason why the node is not ready, for <c>/readyz?verbose</c>; null if the condition holds.</summary>
    string? Unreadiness { get; }

    /// <summary>A note for the operator, for example that the node uses old data; null if there is none. A note does not make the check fail.</summary>
    string? Detail => null;

    /// <summary>True if <see cref="Detail"/> is a problem that the operator has to correct.</summary>
    bool NeedsCare => false;
}
