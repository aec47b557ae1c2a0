using MailProxy.Store.Engine;

namespace MailProxy.Store.Tests.Engine;

/// <summary>
/// Tests whose stores have a given engine. Each class of the conformance suite has a nested class for each engine. Other tests get the default engine.
/// </summary>
public abstract class EngineTests(EngineKind engine)
{
    public EngineKind Kind => engine;

    /// <summary>True if each message has a file.</summary>
    protected bool HasFiles => engine is EngineKind.Hashed or EngineKind.Maildir;
}
