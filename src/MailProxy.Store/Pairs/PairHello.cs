namespace MailProxy.Store.Pairs;

/// <summary>What a node tells the other one about itself.</summary>
/// <param name="TakesMovedFiles">False for a serving node up to commit e2ebe377.</param>
/// <param name="TakesDeletions">False for a standby up to version 1.1.0.</param>
internal sealed record PairHello(
    string Name, NodeState State, NodeData Data, bool TakesMovedFiles = false, bool TakesDeletions = false);

internal enum NodeState
{
    Waiting,
    Serving,

    /// <summary>The node serves, and cannot take a standby now.</summary>
    Busy,

    /// <summary>The node was serving, and has stopped, because the other node's data are newer.</summary>
    Yielding,
}
