namespace MailProxy.Store.Pairs;

/// <summary>What a node tells the other one about itself.</summary>
/// <param name="TakesMovedFiles">Only written: without it, a standby of 1.2.0 offers no set-aside files.</param>
/// <param name="TakesDeletions">Only written: without it, a serving node of 1.2.0 passes on no deletions of such files.</param>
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

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(PairHello))]
internal sealed partial class HelloJson : JsonSerializerContext;
