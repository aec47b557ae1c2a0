using MailProxy.Store.Engine;

namespace MailProxy.Store.Tests.Engine;

/// <summary>
/// Base class for tests that run with a given storage engine. Each class of the conformance suite has a nested class for each engine. Other tests get the
/// default engine.
/// </summary>
public abstract class EngineTests(EngineKind engine)
{
    public EngineKind Kind => engine;

    /// <summary>True if the engine stores each message in a file.</summary>
    protected bool HasFiles => engine is EngineKind.Hashed or EngineKind.Maildir;
}
